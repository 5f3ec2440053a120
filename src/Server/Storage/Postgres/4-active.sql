-- The experiments whose rounds are to be run: see Table.Active.
DO $$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_indexes WHERE schemaname = current_schema() AND indexname = 'starling_row_active') THEN
        CREATE INDEX starling_row_active ON starling_row (experiment) WHERE kind = 8;
    END IF;
END $$;
