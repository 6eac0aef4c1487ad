-- A customer and a courier take part in one run. Both follow its status, and operators list runs by city and stage.
saga("delivery", {
  input = {city = "text"},
  users_can_start = true, owner_can_read = true, owner_signals = {"cancel"},
  run = function(run, input)
    local function enter(stage)
      run:publish({stage = stage})
      run:set_attributes({city = input.city, stage = stage})
    end

    enter("ordered")
    if run:wait("cancel", seconds(2)) then return enter("cancelled") end

    local courier = run:call(http("provider", "POST", {"jobs"}, {json = {id = run.id, city = input.city}}),
                             {compensate = http("provider", "DELETE", {"jobs", run.id})}).json.courier
    run:admit(courier, {"collected", "delivered"})
    enter("assigned")

    for _, stage in ipairs{"collected", "delivered"} do
      if not run:wait(stage, hours(1)) then
        enter("failed")
        reject("courier_late", "the order was not " .. stage .. " in time")
      end
      enter(stage)
    end
    return {courier = courier}
  end,
})
