SELECT 'A read of ' || path || ' returned ' || result_data || '.', invoked_seq, returned_seq
FROM operations WHERE opcode = (SELECT code FROM opcodes WHERE name = 'getData');
