-- The optional name of a token. Earlier versions list their columns in every statement, so they ignore this one.
DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'starling_token'::regclass AND attname = 'name') THEN
        ALTER TABLE starling_token ADD COLUMN name text;
    END IF;
END $$;
