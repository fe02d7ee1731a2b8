-- Precedes every script, which becomes the function run and does not see ARGV[1].
-- ARGV[1] the replication IDs that the client accepts, or * for any. A restart or a failover changes the ID of a server.
-- Returns the replication ID, the number of online replicas and the result of the script. If the ID is not accepted, the script does
-- not run and only the ID is returned.
local function guarded(run)
  local info = redis.call('INFO', 'replication')
  if string.find(info, 'role:slave', 1, true) then
    return redis.error_reply('READONLY this server is a replica')
  end
  local id = string.match(info, 'master_replid:(%x+)') or string.match(redis.call('INFO', 'server'), 'run_id:(%x+)') or ''
  if ARGV[1] ~= '*' and not string.find(ARGV[1], '<' .. id .. '>', 1, true) then
    return {id}
  end
  local arguments = {}
  for i = 2, #ARGV do
    arguments[i - 1] = ARGV[i]
  end
  local result = run(arguments)
  if result.err then
    return result
  end
  local _, replicas = string.gsub(info, 'state=online', '')
  return {id, replicas, result}
end
