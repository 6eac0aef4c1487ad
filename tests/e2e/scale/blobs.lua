aggregate("blob", {
  state = {size = "integer"},
  commands = {append = {text = {"text", max = 200000}}},
  events = {appended = {text = "text"}},
  decide = function(_, command) return {"appended", text = command.text} end,
  evolve = function(blob, event) blob.size = blob.size + #event.text end,
})
