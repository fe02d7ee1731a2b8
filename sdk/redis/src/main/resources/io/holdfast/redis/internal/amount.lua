-- Moves an amount between free and held, once for each branch.
-- KEYS[1] the account: a hash with free, held, version, and the amount that each open branch holds, by its key
-- KEYS[2] what has become of this branch since: the amount that was confirmed, or 'released'
-- KEYS[3] the journal of the account: its history, and the changes that the log may not have yet
-- ARGV[1] hold, confirm or release     ARGV[2] the key of the branch     ARGV[3] the amount
-- ARGV[4] milliseconds to keep KEYS[2]     ARGV[5] 1 if a release gives back what was confirmed, too
-- ARGV[6] the writer ID of this client, empty without a log     ARGV[7] how many of its changes the log has, empty if it has no account
-- ARGV[8] 1 if a release fails for a branch that has never held anything
-- Returns a result, a number (what is free, or what else the result is about), and the journal entries that the log lacks.
local account, past_key, journal = KEYS[1], KEYS[2], KEYS[3]
local move, branch, amount, keep, writer, logged = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[6], tonumber(ARGV[7])

local found = redis.call('HMGET', account, 'free', 'held', 'log', branch)
if found[1] and (found[3] or '') ~= writer then
  return {'OTHER', 0}
elseif logged and (not found[1] or redis.call('EXISTS', journal) == 0) then
  return {'LOST', 0}
end
-- Redis does not undo the writes of a script, so what it could not count with is refused before the first one.
for i = 1, 2 do
  if found[i] and not string.match(found[i], '^%-?[1-9]%d*$') and found[i] ~= '0' then
    return redis.error_reply('ERR free and held of ' .. account .. ' have to be whole numbers')
  end
end
local free, holds = tonumber(found[1] or nil), found[4]
local past = not holds and redis.call('GET', past_key)

local function reply(result, number)
  local response = {result, number or 0}
  if logged then
    local range = redis.call('HMGET', journal, 'trimmed', 'count')
    local trimmed, count = tonumber(range[1]), tonumber(range[2])
    -- The latest change stays: it tells a takeover whether it has to copy the branches of this writer.
    local removable = math.min(logged, count - 1)
    for n = trimmed + 1, count do
      if n <= removable then
        redis.call('HDEL', journal, 'change:' .. n)
      elseif n > logged then
        response[#response + 1] = redis.call('HGET', journal, 'change:' .. n)
      end
    end
    if removable > trimmed then
      redis.call('HSET', journal, 'trimmed', string.format('%d', removable))
    end
  end
  return response
end

local function changed(moved, number)
  if logged then
    local n = redis.call('HINCRBY', journal, 'count', 1)
    redis.call('HSET', journal, 'change:' .. n, n .. ' ' .. move .. ' ' .. branch .. ' ' .. moved)
  end
  return reply('DONE', number)
end

if past and past ~= 'released' and past ~= amount and move ~= 'release' then
  return reply('CONFIRMED', tonumber(past))
end

if move == 'hold' then
  if holds then
    return holds == amount and reply('DONE', free) or reply('AMOUNT', tonumber(holds))
  elseif past then
    return reply(past == 'released' and 'CANCELLED' or 'DONE', free)
  elseif not free then
    return reply('UNKNOWN')
  elseif free < tonumber(amount) then
    return reply('INSUFFICIENT', free)
  end
  redis.call('HINCRBY', account, 'free', '-' .. amount)
  redis.call('HINCRBY', account, 'held', amount)
  redis.call('HSET', account, branch, amount)
  return changed(amount, free - tonumber(amount))
end

-- Has no effect, but lets the writes after it pass in a full Redis.
redis.call('HDEL', account, '')

if move == 'confirm' then
  if not holds then
    return reply(past == 'released' and 'CANCELLED' or past and 'DONE' or free and 'NOTHING' or 'UNKNOWN', free)
  elseif holds ~= amount then
    return reply('AMOUNT', tonumber(holds))
  end
  redis.call('HDEL', account, branch)
  redis.call('HINCRBY', account, 'held', '-' .. amount)
  redis.call('SET', past_key, amount, 'PX', keep)
  return changed(amount, free)
end

if holds then
  redis.call('HDEL', account, branch)
  redis.call('HINCRBY', account, 'held', '-' .. holds)
  free = redis.call('HINCRBY', account, 'free', holds)
elseif past == 'released' then
  return reply('DONE', free)
elseif past then
  if ARGV[5] ~= '1' then
    return reply('CONFIRMED', tonumber(past))
  elseif not free then
    return reply('UNKNOWN')
  end
  free = redis.call('HINCRBY', account, 'free', past)
elseif ARGV[8] == '1' then
  return reply('NOTHING')
end
redis.call('SET', past_key, 'released', 'PX', keep)
return free and changed(holds or past or '0', free) or reply('UNKNOWN')
