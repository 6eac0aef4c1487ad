---@meta
-- Sagas and schedules: docs/develop/lua-sagas.md.

---The description of a call. `run:call` makes it.
---@class bv.Call

---Sends a command. The result has `version` and `events`.
---@param type string
---@param id string
---@param command bv.Message
---@return bv.Call
function to(type, id, command) end

---@class bv.HttpOptions
---@field json? any
---@field body? string
---@field query? table<string, any>
---@field headers? table<string, string>

---Calls a service of the node's config. The result has `status`, `headers`, `body` and `json`.
---@param service string
---@param method "GET"|"POST"|"PUT"|"PATCH"|"DELETE"|string
---@param path string|(string|integer)[] Each segment of a list is escaped.
---@param options? bv.HttpOptions
---@return bv.Call
function http(service, method, path, options) end

---@param name string
---@param parameters? table
---@return bv.Call
function query(name, parameters) end

---Reads an entity. The result is its state, or nil.
---@param type string
---@param id string
---@return bv.Call
function state_of(type, id) end

---@class bv.StartOptions
---@field owner? string|false
---@field signal? string Is sent with the start, also if the run exists.
---@field payload? any

---@class bv.ChildOptions: bv.StartOptions
---@field restarts? integer
---@field on_failure? "compensate"|"continue"|"escalate"
---@field on_parent_end? "cancel_if_compensated"|"cancel"|"abandon"
---@field wait? boolean `false` only starts the child.
---@field detached? boolean Neither waits for the child nor cancels it.

---Starts a child saga. The result is its output.
---@param name string
---@param id string
---@param input? table
---@param options? bv.ChildOptions
---@return bv.Call
function to_saga(name, id, input, options) end

---@param name string
---@param id string
---@param signal string
---@param payload? any
---@return bv.Call
function signal_saga(name, id, signal, payload) end

---@param name string
---@param id string
---@param reason? string
---@return bv.Call
function cancel_saga(name, id, reason) end

---@class bv.Fault
---@field code string
---@field message string
---@field kind string
---@field status? integer Of an HTTP response, as are the other fields.
---@field headers? table<string, string>
---@field body? string
---@field json? any

---@alias bv.Compensation bv.Call|(fun(result: any): bv.Call?)|false

---@class bv.StepOptions
---@field name? string The step's name in the console.
---@field compensate? bv.Compensation|bv.Compensation[] A list if the step has several calls.
---@field compensation_accepts? string[] Error codes that count as a successful compensation.
---@field attempts? integer
---@field timeout? bv.Timespan For all attempts.
---@field attempt_timeout? bv.Timespan
---@field retry_delay? bv.Timespan
---@field retry_delay_max? bv.Timespan
---@field max_concurrency? integer

---@class bv.RaceOptions: bv.StepOptions
---@field signals? string[]

---@class bv.RaceResult
---@field call? integer The position of the first successful call.
---@field result? any
---@field signal? string
---@field payload? any
---@field request? any
---@field fault? bv.Fault All calls failed.
---@field timed_out? boolean

---@class bv.Run
---@field id string
---@field owner? string
---@field iteration integer
---@field now fun(self): bv.Instant The time at which the previous step ended.
---@field uuid fun(self): string The same on every replay.
---@field random fun(self): number From 0 up to 1, and the same on every replay.
---@field patched fun(self, name: string): boolean False for runs that had already passed this place.
---@field call fun(self, call: bv.Call, options?: bv.StepOptions): any If it fails, the run compensates.
---@field try fun(self, call: bv.Call, options?: bv.StepOptions): any, bv.Fault?
---@field all fun(self, calls: bv.Call[], options?: bv.StepOptions): any[] Makes the calls concurrently.
---@field try_all fun(self, calls: bv.Call[], options?: bv.StepOptions): any[], (bv.Fault|false)[]
---@field race fun(self, calls: bv.Call[], options?: bv.RaceOptions): bv.RaceResult
---@field wait fun(self, signals: string|string[], timeout?: bv.Timespan|bv.Instant): name: string?, payload: any, text: string?, request: any
---@field respond fun(self, value: any, request?: any) Responds to the sender of a signal.
---@field reject_signal fun(self, code: string, message?: string, request?: any)
---@field sleep fun(self, duration: bv.Timespan)
---@field sleep_until fun(self, instant: bv.Instant)
---@field callback fun(self, signal: string): string A URL. A POST to it sends the signal.
---@field publish fun(self, status: any) Sets the status that the owner can read.
---@field set_attributes fun(self, attributes: table<string, string|number|boolean>) Runs can be listed by them.
---@field admit fun(self, user: string, signals?: string[]) Lets a user read the status and send these signals.
---@field point_of_no_return fun(self) A later failure parks the run.
---@field continue_with fun(self, input?: table): any Return its result to start again without history.

---@class bv.Step
---@field name string
---@field call? fun(input: table<string, any>, run: {id: string}): bv.Call|bv.Call[]|nil
---@field compensate? fun(input: table<string, any>, run: {id: string, reason: any}): bv.Call|(bv.Call|false)[]|nil
---@field signal? string Waits for this signal, in place of `call`.
---@field timeout? bv.Timespan
---@field attempt_timeout? bv.Timespan
---@field attempts? integer
---@field ignore_rejection? string[]
---@field point_of_no_return? boolean

---@class bv.Saga
---@field input? bv.Fields
---@field starts? table<string, fun(event: bv.Message, meta: bv.Meta): id: string?, input: table?, options: bv.StartOptions?> By "TYPE.EVENT".
---@field run? fun(run: bv.Run, input: table<string, any>): any The workflow.
---@field steps? bv.Step[] A fixed list of steps, in place of `run`.
---@field owner_signals? string[] The signals that the run's owner may send.
---@field owner_can_read? boolean The owner may read the published status and the outcome.
---@field users_can_start? boolean
---@field repeatable? boolean An ended run starts again for a new or unread signal.
---@field deadline? bv.Timespan
---@field version? integer
---@field dormant? boolean This version starts no runs.
---@field replay_history? boolean `starts` also handles the events from before the saga was added.

---Defines a saga.
---@param name string
---@param definition bv.Saga
function saga(name, definition) end

---@class bv.Schedule
---@field cron? string Such as "0 9 1 * *".
---@field rule? string Such as "every 5 minutes".
---@field zone? string
---@field saga string
---@field input? table
---@field time_field? string The field of the input that receives the scheduled time.
---@field overlap? "skip"|"queue"|"allow"|"replace"
---@field missed? "latest"|"skip"|"all"
---@field catch_up_max? integer

---Defines a schedule that starts runs of a saga.
---@param name string
---@param definition bv.Schedule
function schedule(name, definition) end
