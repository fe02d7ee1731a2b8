-- Replaces an account and starts its journal for a new writer. Returns 0 if another client has taken the account meanwhile.
-- KEYS[1] the account     KEYS[2] its journal     ARGV[1] the expected owner, empty if no account is expected
-- ARGV[2] the new writer     ARGV[3] the history     ARGV[4] the sum of free and held     then fields and values
local owner, exists = redis.call('HGET', KEYS[1], 'log'), redis.call('EXISTS', KEYS[1]) == 1
if owner == ARGV[2] then
  return {1}
elseif exists and owner ~= ARGV[1] or not exists and ARGV[1] ~= '' then
  return {0}
end
redis.call('DEL', KEYS[1], KEYS[2])
redis.call('HSET', KEYS[1], 'log', ARGV[2])
for i = 5, #ARGV, 2 do
  redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 1])
end
redis.call('HSET', KEYS[2], 'owner', ARGV[2], 'history', ARGV[3], 'total', ARGV[4], 'count', 0, 'trimmed', 0)
return {1}
