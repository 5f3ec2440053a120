-- What a server stores: see RowKey and RowFormat. A commit row is inserted once, which decides who committed the round.
CREATE TABLE IF NOT EXISTS starling_row (
    experiment text COLLATE "C" NOT NULL,
    kind smallint NOT NULL,
    owner integer NOT NULL,
    round integer NOT NULL,
    content bytea NOT NULL,
    PRIMARY KEY (experiment, kind, owner, round)
);

-- Float32 parameters do not compress; this spares the attempt.
DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'starling_row'::regclass AND attname = 'content' AND attstorage <> 'e') THEN
        ALTER TABLE starling_row ALTER COLUMN content SET STORAGE EXTERNAL;
    END IF;
END $$;

DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = current_schema() AND indexname = 'starling_row_submissions') THEN
        CREATE INDEX starling_row_submissions ON starling_row (experiment) WHERE kind = 0;
    END IF;
END $$;
