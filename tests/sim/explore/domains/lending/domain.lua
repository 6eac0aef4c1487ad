-- Consumer lending. All amounts are in euro cents.
local STARTING_LIMIT, MIN_PRINCIPAL, AUTOMATIC_MAX, LATE_FEE = 500000, 10000, 200000, 1500

local function id_of(kind)
  return {"text", min = 1, max = 128, pattern = "[A-Za-z0-9._:~@+|'&=#-]+", refers = kind, example = kind .. "-1"}
end
local by_run = {run = "text", internal = true}

local function exposure(borrower)
  local sum = 0
  for _, line in ipairs(borrower.lines) do sum = sum + line.amount end
  return sum
end
local function line_of(borrower, loan)
  for index, line in ipairs(borrower and borrower.lines or {}) do if line.loan == loan then return index, line end end
end

aggregate("borrower", {  -- a customer with a credit limit, of which each offered or active loan uses a part
  state = {name = "text", limit = "integer", lines = {list = {loan = "text", amount = "integer"}}},
  commands = {
    register = {name = {"text", min = 1, max = 100}}, set_limit = {limit = {"integer", min = 0, max = 5000000}},
    reserve = {loan = "text", amount = "integer", internal = true}, release = {loan = "text", internal = true},
  },
  events = {registered = {name = "text", limit = "integer"}, limit_set = {limit = "integer"},
            reserved = {loan = "text", amount = "integer"}, released = {loan = "text"}},
  access = {commands = {set_limit = {sender = "operator"}}},
  decide = function(state, command, context)
    local action = command[1]
    if action == "release" then return line_of(state, command.loan) and {"released", loan = command.loan} or nil end
    if action == "register" then
      if context.version > 0 then reject("borrower_exists", "the borrower is already registered") end
      return {"registered", name = command.name, limit = STARTING_LIMIT}
    end
    if context.version == 0 then reject("borrower_unknown", "there is no such borrower") end
    if action == "setLimit" then
      if command.limit < exposure(state) then reject("limit_in_use", "the borrower uses more credit than that") end
      return {"limit_set", limit = command.limit}
    end
    if exposure(state) + command.amount > state.limit then reject("over_limit", "the credit limit is too low") end
    return {"reserved", loan = command.loan, amount = command.amount}
  end,
  evolve = function(state, event)
    if event[1] == "reserved" then table.insert(state.lines, {loan = event.loan, amount = event.amount})
    elseif event[1] == "released" then table.remove(state.lines, (line_of(state, event.loan)))
    elseif event[1] == "limitSet" then state.limit = event.limit
    else state.name, state.limit = event.name, event.limit end
  end,
})

local function monthly_interest(loan) return loan.principal // 100 end
local function scheduled_total(loan) return loan.principal + loan.months * monthly_interest(loan) end
local function balance(loan) return scheduled_total(loan) + loan.fees - loan.paid - loan.waived end
local function next_instalment(loan)
  if loan.status ~= "active" or loan.months_due == loan.months then return nil end
  if loan.hold then return nil end
  return loan.activated_at + days(30 * (loan.months_due + 1))
end

local hold = {run = "text", borrower = "text", amount = "integer", waived = "integer", final = "boolean"}
local before_payout = {applied = true, assessing = true, offered = true}
local status_after = {applied = "applied", assessmentBegun = "assessing", offered = "offered", payoutBegun = "paying",
                      activated = "active", repaid = "repaid", cancelled = "cancelled"}

aggregate("loan", {  -- a loan from its application to its last repayment. It collects one repayment at a time
  state = {status = "none | applied | assessing | offered | paying | active | repaid | cancelled", run = "text",
           borrower = "text", principal = "integer", months = "integer", months_due = "integer",
           activated_at = "instant", fees = "integer", paid = "integer", waived = "integer",
           hold = {hold, nullable = true}},
  commands = {
    apply = {borrower = id_of("borrower"), amount = {"integer", min = MIN_PRINCIPAL, max = 1000000},
             months = {"integer", min = 1, max = 36}},
    withdraw = {}, fall_due = {timer = true}, assess = by_run, offer = by_run, begin_payout = by_run,
    activate = by_run, abandon = by_run, post_repayment = by_run, drop_repayment = by_run,
    hold_repayment = {run = "text", amount = "integer", payoff = "boolean", internal = true},
  },
  events = {
    applied = {borrower = "text", amount = "integer", months = "integer"}, offered = {}, payout_begun = {},
    assessment_begun = {run = "text", borrower = "text", amount = "integer"}, activated = {at = "instant"},
    cancelled = {}, repaid = {}, instalment_due = {month = "integer"}, late_fee_charged = {fee = "integer"},
    repayment_held = hold, repayment_dropped = {}, repayment_posted = {amount = "integer", waived = "integer"},
  },
  decide = function(state, command, context)
    local action, held = command[1], state.hold
    local function require_status(status)
      if state.status ~= status then reject("wrong_status", "the loan's status is " .. state.status) end
    end
    if action == "apply" then
      require_status("none")
      return {"applied", borrower = command.borrower, amount = command.amount, months = command.months}
    elseif action == "withdraw" then
      if not before_payout[state.status] then reject("not_withdrawable", "there is no open application") end
      return {"cancelled"}
    elseif action == "assess" then
      require_status("applied")
      return {"assessment_begun", run = command.run, borrower = state.borrower, amount = state.principal}
    elseif action == "offer" then require_status("assessing") return {"offered"}
    elseif action == "beginPayout" then require_status("offered") return {"payout_begun"}
    elseif action == "activate" then require_status("paying") return {"activated", at = context.now}
    elseif action == "abandon" then
      if state.run == command.run and state.status ~= "cancelled" then return {"cancelled"} end
    elseif action == "holdRepayment" then
      require_status("active")
      if state.hold then reject("repayment_in_progress", "another repayment is being collected") end
      local owed, amount, waived = balance(state), command.amount, 0
      if command.payoff then  -- early repayment waives the interest of the months that have not begun
        waived = math.min(owed, math.max(0, state.months - state.months_due - 1) * monthly_interest(state))
        amount = owed - waived
      elseif amount > owed then reject("amount_too_high", "the amount exceeds the balance") end
      return {"repayment_held", run = command.run, borrower = state.borrower, amount = amount, waived = waived,
              final = amount + waived >= owed}
    elseif action == "dropRepayment" then return held and held.run == command.run and {"repayment_dropped"} or nil
    elseif action == "postRepayment" then
      if not held or held.run ~= command.run then reject("repayment_unknown", "that repayment is not held") end
      return {{"repayment_posted", amount = held.amount, waived = held.waived}, held.final and {"repaid"} or nil}
    else
      local due, month = next_instalment(state), state.months_due + 1
      if not due or due > context.now then return end
      local late = state.paid < scheduled_total(state) * month // state.months + state.fees
      return {{"instalment_due", month = month}, late and {"late_fee_charged", fee = LATE_FEE} or nil}
    end
  end,
  evolve = function(state, event)
    local kind = event[1]
    state.status = status_after[kind] or state.status
    if kind == "applied" then state.borrower, state.principal, state.months = event.borrower, event.amount, event.months
    elseif kind == "assessmentBegun" then state.run = event.run
    elseif kind == "activated" then state.activated_at = event.at
    elseif kind == "instalmentDue" then state.months_due = event.month
    elseif kind == "lateFeeCharged" then state.fees = state.fees + event.fee
    elseif kind == "repaymentHeld" then
      state.hold = {run = event.run, borrower = event.borrower, amount = event.amount, waived = event.waived,
                    final = event.final}
    elseif kind == "repaymentDropped" then state.hold = nil
    elseif kind == "repaymentPosted" then
      state.paid, state.waived, state.hold = state.paid + event.amount, state.waived + event.waived, nil
    end
  end,
  wake_up = function(state) return next_instalment(state), {"fall_due"} end,
})

aggregate("repayment", {  -- a borrower's instruction to debit an amount for a loan, or to pay the loan off early
  state = {status = "none | requested | collecting | settled | failed", run = "text", loan = "text",
           amount = "integer", payoff = "boolean"},
  commands = {pay = {loan = id_of("loan"), amount = {"integer", min = 1, max = 1500000}},
              pay_off = {loan = id_of("loan")}, collect = by_run, settle = by_run, fail = by_run},
  events = {requested = {loan = "text", amount = "integer", payoff = "boolean"}, settled = {}, failed = {},
            collecting = {run = "text", loan = "text", amount = "integer", payoff = "boolean"}},
  decide = function(state, command, context)
    local action = command[1]
    if action == "pay" or action == "payOff" then
      if context.version > 0 then reject("repayment_exists", "that repayment ID is already used") end
      return {"requested", loan = command.loan, amount = action == "pay" and command.amount or 0,
              payoff = action == "payOff"}
    elseif action == "collect" then
      if state.status ~= "requested" then reject("wrong_status", "the repayment's status is " .. state.status) end
      return {"collecting", run = command.run, loan = state.loan, amount = state.amount, payoff = state.payoff}
    end
    if state.status ~= "collecting" or state.run ~= command.run then return end
    return {action == "settle" and "settled" or "failed"}
  end,
  evolve = function(state, event)
    state.status = event[1]
    if event[1] == "requested" then state.loan, state.amount, state.payoff = event.loan, event.amount, event.payoff
    elseif event[1] == "collecting" then state.run = event.run end
  end,
})

saga("originate", {
  input = {loan = id_of("loan")},
  starts = {["loan.applied"] = function(event, meta) return meta.id, {loan = meta.id} end},
  owner_signals = {"signed"},
  run = function(run, input)
    local function loan(command) return to("loan", input.loan, {command, run = run.id}) end
    local asked = run:call(loan("assess"), {compensate = loan("abandon")}).events[1]
    local report = run:call(http("bureau", "POST", {"reports"}, {json = {borrower = asked.borrower}})).json
    local amount, score = asked.amount, type(report) == "table" and tonumber(report.score or 0) or 0
    if score < 700 or amount > AUTOMATIC_MAX then  -- an underwriter decides
      local _, decision = run:wait("decision", days(3))
      if type(decision) ~= "table" or decision.approved ~= true then reject("declined", "no underwriter approved") end
    end
    run:call(to("borrower", asked.borrower, {"reserve", loan = input.loan, amount = amount}),
             {compensate = to("borrower", asked.borrower, {"release", loan = input.loan})})
    run:call(loan("offer"))
    if not run:wait("signed", days(7)) then reject("offer_lapsed", "the offer was not signed in time") end
    run:call(loan("begin_payout"))
    local payout = {json = {reference = run.id, loan = input.loan, borrower = asked.borrower, amount = amount}}
    run:call(http("bank", "POST", {"payouts"}, payout), {compensate = http("bank", "POST", {"reversals"}, payout)})
    run:point_of_no_return()
    run:call(loan("activate"))
  end,
})

saga("collect", {
  input = {repayment = id_of("repayment")},
  starts = {["repayment.requested"] = function(event, meta) return meta.id, {repayment = meta.id} end},
  run = function(run, input)
    local function repayment(command) return to("repayment", input.repayment, {command, run = run.id}) end
    local asked = run:call(repayment("collect"), {compensate = repayment("fail")}).events[1]
    local held = run:call(
      to("loan", asked.loan, {"hold_repayment", run = run.id, amount = asked.amount, payoff = asked.payoff}),
      {compensate = to("loan", asked.loan, {"drop_repayment", run = run.id})}).events[1]
    if held.amount > 0 then
      local debit = {json = {reference = run.id, loan = asked.loan, borrower = held.borrower, amount = held.amount}}
      run:call(http("bank", "POST", {"debits"}, debit), {compensate = http("bank", "POST", {"reversals"}, debit)})
    end
    run:point_of_no_return()
    run:call(to("loan", asked.loan, {"post_repayment", run = run.id}))
    if held.final then run:call(to("borrower", held.borrower, {"release", loan = asked.loan})) end
    run:call(repayment("settle"))
  end,
})

invariant("credit_within_limit", {
  aggregate = "borrower", doc = "A borrower never uses more credit than the limit.",
  check = function(state) return exposure(state) <= state.limit, "the credit in use exceeds the limit" end,
})

invariant("loan_amounts_are_sound", {
  aggregate = "loan", doc = "A loan has no excess fee or repayment, and no balance once it is repaid.",
  check = function(state)
    if state.fees > state.months_due * LATE_FEE then return "there is more than one late fee per instalment" end
    if balance(state) < 0 then return "the loan is overpaid by " .. -balance(state) end
    if state.status == "repaid" and balance(state) > 0 then return "the repaid loan still owes " .. balance(state) end
  end,
})

invariant("payouts_are_covered", {
  doc = "A payout begins only if its principal is reserved against the borrower's limit.",
  on = {["loan.payout_begun"] = function(event, system, meta)
    local loan = system:state("loan", meta.id)
    local _, line = line_of(system:state("borrower", loan.borrower), meta.id)
    if not line or line.amount ~= loan.principal then return "loan " .. meta.id .. " has no reserved credit" end
  end},
})

invariant("credit_follows_loans", {
  doc = "Every active loan uses credit. Any other loan does so only while its application is being processed.",
  at_end = function(system)
    local runs = system:runs("originate")
    for id, loan in pairs(system:entities("loan")) do
      local uses_credit = line_of(system:state("borrower", loan.borrower), id) ~= nil
      local in_process = runs[loan.run] and runs[loan.run].status == "running"
      if uses_credit and loan.status ~= "active" and not in_process then return "loan " .. id .. " keeps credit" end
      if not uses_credit and loan.status == "active" then return "active loan " .. id .. " uses no credit" end
    end
  end,
})

invariant("books_match_the_bank", {
  doc = "Net of reversals, the bank has paid out each granted principal and debited exactly the posted repayments.",
  at_end = function(system)
    local effects, reversed, moved = system:effects("bank"), {}, {["/payouts"] = {}, ["/debits"] = {}}
    for _, each in ipairs(effects) do if each.path == "/reversals" then reversed[each.json.reference] = true end end
    for _, effect in ipairs(effects) do
      local sums, sent = moved[effect.path], effect.json
      if sums and not reversed[sent.reference] then sums[sent.loan] = (sums[sent.loan] or 0) + sent.amount end
    end
    for id, loan in pairs(system:entities("loan")) do
      local granted = (loan.status == "active" or loan.status == "repaid") and loan.principal or 0
      if (moved["/payouts"][id] or 0) ~= granted then return "the payouts of loan " .. id .. " differ at the bank" end
      if (moved["/debits"][id] or 0) ~= loan.paid then return "the debits of loan " .. id .. " differ at the bank" end
      if loan.hold then return "loan " .. id .. " is blocked by an unfinished repayment" end
    end
  end,
})
