-- Three of five disks finish nothing from 3 s to 4 s, and from 6 s to 7 s.
SELECT 'A write began and succeeded while the disks of three servers stood still, so no majority had it on disk.', returned_seq
FROM operations JOIN opcodes ON opcodes.code = opcode JOIN outcomes ON outcomes.code = outcome
WHERE opcodes.name = 'write' AND outcomes.name = 'ok'
  AND (invoked_ns > 3e9 AND returned_ns < 4e9 OR invoked_ns > 6e9 AND returned_ns < 7e9)
ORDER BY returned_seq;
