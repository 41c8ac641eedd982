CREATE SCHEMA port;
CREATE TYPE port.weather AS ENUM ('calm', 'rough');
CREATE TABLE ships (
    id serial PRIMARY KEY,
    gone int,
    "Name" varchar(20) NOT NULL DEFAULT 'none' UNIQUE,
    length numeric(9, 2) CHECK (length BETWEEN 1 AND 500),
    kind text CHECK (kind IN ('tug', 'ferry')),
    built timestamptz DEFAULT CURRENT_TIMESTAMP,
    tags text[],
    papers jsonb DEFAULT '{}',
    feet numeric GENERATED ALWAYS AS (length * 3.28) STORED
);
ALTER TABLE ships DROP COLUMN gone;
CREATE TABLE port.calls (
    id bigint GENERATED ALWAYS AS IDENTITY (START 5),
    ship int REFERENCES ships ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED,
    weather port.weather DEFAULT 'calm',
    stay interval,
    photo bytea,
    PRIMARY KEY (ship, id)
) WITH (fillfactor = 70);
CREATE INDEX ON ships (lower("Name"), built DESC) WHERE kind = 'tug';
CREATE UNIQUE INDEX by_stay ON port.calls (stay) INCLUDE (weather);
CREATE SEQUENCE tickets AS smallint INCREMENT 2 MAXVALUE 99 CYCLE;
COMMENT ON TABLE ships IS 'All ships';
COMMENT ON COLUMN ships.length IS 'In metres';
COMMENT ON INDEX port.by_stay IS 'One of each';
COMMENT ON SCHEMA port IS 'Ashore';
INSERT INTO ships ("Name", length, kind, built, tags, papers) VALUES
    ('Ünion', 12.5, 'tug', '2001-02-03 04:05:06Z', '{a,"b c",NULL}', '{"flag": "a\\b"}'),
    (E'tab\there', NULL, NULL, NULL, NULL, NULL);
INSERT INTO port.calls (ship, weather, stay, photo) VALUES (1, 'rough', '1 day 02:00', '\x00ff'), (2, DEFAULT, NULL, NULL);
ALTER TABLE port.calls ADD CONSTRAINT short CHECK (stay < '1 hour') NOT VALID;
SELECT nextval('tickets');
