-- Sets what is free, unless the account has this version or a later one. For clients without a log.
-- KEYS[1] the account     ARGV[1] free     ARGV[2] the version
local found = redis.call('HMGET', KEYS[1], 'version', 'log')
local before, version = found[1], ARGV[2]
if before and found[2] then
  return {'OTHER', 0}
end
-- Versions may be greater than the numbers that Lua counts exactly.
if before and (#before > #version or #before == #version and before >= version) then
  return {'DONE', 0}
end
redis.call('HSET', KEYS[1], 'free', ARGV[1], 'version', version)
redis.call('HINCRBY', KEYS[1], 'held', 0)
return {'DONE', 1}
