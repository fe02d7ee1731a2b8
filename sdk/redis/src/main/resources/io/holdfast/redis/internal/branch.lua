-- Changes the state of a branch, depending on the one found. Returns that one, and for how many milliseconds its Try may still run.
-- KEYS[1] the branch: a hash with its state, and for a Try until when it may run and which delivery that is
-- ARGV[1] 1 to change nothing while a Try may run     ARGV[2] milliseconds for a Try     ARGV[3] names this delivery
-- then for each state that changes, empty for no row: the state, the next one, and milliseconds to keep that, 0 for ever
local found = redis.call('HMGET', KEYS[1], 'state', 'till', 'by')
local state = found[1] or ''
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local left = 0
-- A connection that breaks sends again what was not answered. Then the Try that was found is this one.
if ARGV[1] == '1' and state == 'trying' and found[3] ~= ARGV[3] then
  left = math.max(0, tonumber(found[2]) - now)
end
for i = 4, #ARGV, 3 do
  if ARGV[i] == state and left == 0 then
    local next, keep = ARGV[i + 1], ARGV[i + 2]
    if next == 'trying' then
      redis.call('HSET', KEYS[1], 'state', next, 'till', string.format('%.0f', now + ARGV[2]), 'by', ARGV[3])
    else
      -- A deletion first, so that a full Redis still takes what ends a branch.
      redis.call('DEL', KEYS[1])
      redis.call('HSET', KEYS[1], 'state', next)
      if keep ~= '0' then
        redis.call('PEXPIRE', KEYS[1], keep)
      end
    end
    return {state, 0}
  end
end
return {state, left}
