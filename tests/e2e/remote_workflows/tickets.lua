aggregate("ticket", {
  state = {},
  commands = {issue = {}},
  events = {issued = {}},
  decide = function() return {"issued"} end,
  evolve = function() end,
})
