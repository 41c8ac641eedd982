package io.headgate.cache.disk;

import java.io.IOException;
import java.io.Serial;

/** Reports a file that could be read, but whose content is damaged or not meant for this process. */
final class DamagedFileException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    DamagedFileException(String reason) {
        super(reason);
    }
}
