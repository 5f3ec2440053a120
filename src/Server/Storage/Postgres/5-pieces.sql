-- The rest of rows that PostgreSQL cannot hold in one: 1 GB is the most that a value or a message may have. See LargeRows. No foreign key:
-- it would keep pg_restore from replacing starling_row by that of a backup which has no pieces.
CREATE TABLE IF NOT EXISTS starling_piece (
    experiment text COLLATE "C" NOT NULL,
    kind smallint NOT NULL,
    owner integer NOT NULL,
    round integer NOT NULL,
    number integer NOT NULL,
    content bytea NOT NULL,
    PRIMARY KEY (experiment, kind, owner, round, number)
);

DO $$ BEGIN
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'starling_piece'::regclass AND attname = 'content' AND attstorage <> 'e') THEN
        ALTER TABLE starling_piece ALTER COLUMN content SET STORAGE EXTERNAL;
    END IF;
END $$;
