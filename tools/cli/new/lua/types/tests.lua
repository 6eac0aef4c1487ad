---@meta
-- The globals of the files that `bv test` runs. An expected table lists only the fields that matter.

---@param name string
---@param body fun()
function test(name, body) end

---@param actual any
---@param expected any
---@param message? string
---@overload fun(actual: any, comparison: "=="|"~="|"<"|"<="|">"|">=", expected: any, message?: string)
function expect(actual, expected, message) end

---@param code string
---@param body fun()
---@return bv.Fault
function expect_error(code, body) end

---@class bv.Sender
---@field principal? string
---@field roles? string[]
---@field now? bv.Instant

---@class bv.EntityTest
---@field state bv.State
---@field events bv.Message[] Of the last command.
---@field given fun(self, ...: bv.Message): bv.EntityTest Applies past events.
---@field when fun(self, command: bv.Message, sender?: bv.Sender): bv.EntityTest
---@field time_out fun(self): bv.EntityTest Sends the timer's command at its time.
---@field then_events fun(self, ...: bv.Message): bv.EntityTest
---@field then_state fun(self, expected: table): bv.EntityTest
---@field then_rejected fun(self, code: string): bv.EntityTest

---@param type string
---@param id? string
---@return bv.EntityTest
function entity(type, id) end

---@class bv.ReadModelTest
---@field response table
---@field given fun(self, type: string, id: string, event: bv.Message, sender?: bv.Sender): bv.ReadModelTest
---@field when fun(self, query: string, parameters?: table, sender?: bv.Sender): bv.ReadModelTest
---@field then_response fun(self, expected: table): bv.ReadModelTest
---@field then_rejected fun(self, code: string): bv.ReadModelTest

---@param name string
---@return bv.ReadModelTest
function read_model(name) end

---@class bv.WorkflowTest
---@field status string
---@field output any
---@field now bv.Instant
---@field expect fun(self, call: bv.Call): bv.WorkflowTest Checks the next call.
---@field accept fun(self, ...: bv.Message): bv.WorkflowTest The command succeeds with these events.
---@field respond fun(self, result: any): bv.WorkflowTest The call succeeds with this result.
---@field fail fun(self, code: string, message?: string): bv.WorkflowTest The call is rejected.
---@field signal fun(self, name: string, payload?: any, delay?: bv.Timespan): bv.WorkflowTest
---@field time_out fun(self): bv.WorkflowTest Ends a wait or a sleep.
---@field then_running fun(self): bv.WorkflowTest
---@field then_completed fun(self, output?: any): bv.WorkflowTest
---@field then_compensated fun(self, code?: string): bv.WorkflowTest
---@field then_compensations fun(self, ...: bv.Call): bv.WorkflowTest
---@field then_published fun(self, status: any): bv.WorkflowTest
---@field then_attributes fun(self, values: table): bv.WorkflowTest
---@field then_response fun(self, value: any): bv.WorkflowTest Checks the response to the last signal.
---@field then_rejected fun(self, code: string): bv.WorkflowTest Checks the rejection of the last signal.
---@field then_parked fun(self, code?: string): bv.WorkflowTest

---@param name string
---@param id string The business ID.
---@param input? table
---@param options? {now: bv.Instant?, owner: string?}
---@return bv.WorkflowTest
function workflow(name, id, input, options) end
