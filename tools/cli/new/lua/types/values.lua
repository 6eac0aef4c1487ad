---@meta
-- Money, times and helpers. The files in this directory are for editors; the node does not load them.

---@class bv.Money
---@field minor integer The amount in the smallest unit, such as cents.
---@field currency string
---@operator add(bv.Money): bv.Money
---@operator sub(bv.Money): bv.Money
---@operator mul(number): bv.Money
---@operator div(number): bv.Money
---@operator unm: bv.Money
---@operator concat(string): string

---@class bv.Instant
---@operator add(bv.Duration): bv.Instant
---@operator sub(bv.Duration): bv.Instant
---@operator sub(bv.Instant): bv.Duration
---@operator concat(string): string

---@class bv.Duration
---@field seconds number
---@operator add(bv.Duration|bv.Instant): any
---@operator sub(bv.Duration|bv.Instant): any
---@operator mul(number): bv.Duration
---@operator div(number): bv.Duration
---@operator div(bv.Duration): number
---@operator idiv(bv.Duration): integer
---@operator mod(bv.Duration): bv.Duration
---@operator concat(string): string

---@alias bv.Timespan bv.Duration|number A duration, or a number of seconds.

---@param amount number|string
---@param currency string Three letters, such as "USD".
---@return bv.Money
function money(amount, currency) end

---@alias bv.Currency fun(amount: number|string): bv.Money
usd = nil ---@type bv.Currency
eur = nil ---@type bv.Currency
gbp = nil ---@type bv.Currency
chf = nil ---@type bv.Currency
jpy = nil ---@type bv.Currency
cny = nil ---@type bv.Currency
inr = nil ---@type bv.Currency
cad = nil ---@type bv.Currency
aud = nil ---@type bv.Currency
sek = nil ---@type bv.Currency
nok = nil ---@type bv.Currency
dkk = nil ---@type bv.Currency
pln = nil ---@type bv.Currency
brl = nil ---@type bv.Currency

---@alias bv.TimeUnit fun(count: number): bv.Duration
milliseconds = nil ---@type bv.TimeUnit
seconds = nil ---@type bv.TimeUnit
minutes = nil ---@type bv.TimeUnit
hours = nil ---@type bv.TimeUnit
days = nil ---@type bv.TimeUnit

---@param text string RFC 3339, such as "2030-01-01T10:00:00Z".
---@return bv.Instant
function at(text) end

---The first time of a schedule rule after an instant.
---@param rule string Such as "0 9 1 * *".
---@param zone string? Default: UTC.
---@param after bv.Instant
---@return bv.Instant
function next_time(rule, zone, after) end

---@param instant bv.Instant
---@param format string With %Y %m %d %H %M %S %u and %%.
---@param zone? string
---@return string
function format_time(instant, format, zone) end

---@class bv.TimeParts
---@field year integer
---@field month integer
---@field day integer
---@field hour integer
---@field minute integer
---@field second integer
---@field weekday integer 1 is Monday.

---@param instant bv.Instant
---@param zone? string
---@return bv.TimeParts
function time_parts(instant, zone) end

---An entity ID that ignores case and Unicode form, for unique values.
---@param text string
---@return string
function id_of_text(text) end

---Reports a probe in a simulation.
---@param name string
---@param condition? any
function sometimes(name, condition) end

---Writes a line to the node's log: strings as they are, other values as JSON.
---@param ... any
function log(...) end

json = {}
json.null = nil ---@type lightuserdata

---@param value any
---@return string
function json.encode(value) end

---@param text string
---@return any value
---@return string? problem
function json.decode(text) end

---An empty table that is encoded as {} and not as [].
---@return table
function json.object() end
