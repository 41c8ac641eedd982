package io.headgate.ratelimit.control;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The file in which {@link BanOrders} outlive the process. It does not exist before the first order. */
record BanOrderFile(Path directory, Supplier<String> name) {
    private Path path() {
        return directory.resolve(name.get() + ".bans");
    }

    BanOrders read() throws IOException {
        try {
            return Files.exists(path()) ? BanOrders.decode(Files.readAllBytes(path())) : BanOrders.NONE;
        } catch (IOException e) {
            throw new IOException("could not read " + path() + ": " + ErrorText.of(path(), e), e);
        }
    }

    void write(BanOrders orders) throws IOException {
        try {
            PrivateFiles.createDirectories(directory);
            PrivateFiles.replace(path(), orders.encode());
        } catch (IOException e) {
            throw new IOException("could not write " + path() + ": " + ErrorText.of(path(), e), e);
        }
    }
}
