#include "tools/server/lua/interpreter/values/values.hpp"

#include <array>
#include <chrono>
#include <cmath>
#include <string>
#include <utility>

#include "runtime/common/currency.hpp"
#include "runtime/common/money.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

const char* const money_metatable = "money";
const char* const instant_metatable = "instant";
const char* const duration_metatable = "duration";

constexpr double ns_a_second = 1e9;
constexpr double int64_limit = 9.2e18;

template <class Value>
void push_value(lua_State* in, const char* metatable, const Value& value) {
  *static_cast<Value*>(lua_newuserdatauv(in, sizeof(Value), 0)) = value;
  luaL_setmetatable(in, metatable);
}

template <class Value>
const Value* value_at(lua_State* in, int index, const char* metatable) {
  return static_cast<const Value*>(luaL_testudata(in, index, metatable));
}

const char* kind_at(lua_State* in, int index) {
  for (const char* name : {money_metatable, instant_metatable, duration_metatable})
    if (luaL_testudata(in, index, name)) return name;
  return luaL_typename(in, index);
}

[[noreturn]] void no_sense(lua_State* in, const char* what) {
  raise_invalid(in, "wrong_type",
                std::string(what) + " is not defined for " + kind_at(in, 1) + " and " + kind_at(in, 2));
}

std::int64_t whole(lua_State* in, double number, const char* what) {
  if (!(std::abs(number) < int64_limit))
    raise_invalid(in, "number_out_of_range", std::string(what) + " is out of range");
  return std::llround(number);
}

std::int64_t sum(lua_State* in, std::int64_t left, std::int64_t right) {
  std::int64_t total = 0;
  if (__builtin_add_overflow(left, right, &total)) raise_invalid(in, "number_out_of_range", "the sum is out of range");
  return total;
}

std::int64_t difference(lua_State* in, std::int64_t left, std::int64_t right) {
  std::int64_t rest = 0;
  if (__builtin_sub_overflow(left, right, &rest))
    raise_invalid(in, "number_out_of_range", "the difference is out of range");
  return rest;
}

// --- Money --------------------------------------------------------------------------------------------------------

std::pair<money_value, money_value> two_sums(lua_State* in, const char* what) {
  const auto *left = money_at(in, 1), *right = money_at(in, 2);
  if (!left || !right) no_sense(in, what);
  if (left->code() != right->code())
    raise_invalid(in, "currency_mixed",
                  std::string(what) + " of " + left->currency + " and " + right->currency + " mixes currencies");
  return {*left, *right};
}

common::currency currency_argument(lua_State* in, int index) {
  const auto given = lua_type(in, index) == LUA_TSTRING ? text_at(in, index) : std::string_view();
  std::string code;
  for (const char c : given) code.push_back(c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c);
  if (code.size() != 3 || code.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") != code.npos)
    raise_invalid(in, "bad_money", "a currency must be three letters, as in money(12.50, \"USD\")");
  const auto known = common::require_currency(code);
  if (!known) raise(in, known.error());
  return *known;
}

/// money(12.50, "USD"): numbers and texts alike, so that no binary fraction gets in.
int make_money(lua_State* in) {
  const auto [currency, decimals] = currency_argument(in, 2);
  if (lua_isinteger(in, 1) == 0 && lua_type(in, 1) == LUA_TNUMBER) {
    const double minor = lua_tonumber(in, 1) * std::pow(10, decimals);
    const auto rounded = whole(in, minor, "the amount");
    if (std::abs(minor - static_cast<double>(rounded)) > 1e-4)
      raise_invalid(in, "bad_money", std::string(currency) + " has " + std::to_string(decimals) + " decimals");
    push_money(in, rounded, currency);
    return 1;
  }
  if (lua_isstring(in, 1) == 0)
    raise_invalid(in, "bad_money", "an amount must be a number or a string, as in money(12.50, \"USD\")");
  const auto minor = common::parse_amount(text_at(in, 1), currency);
  if (!minor) raise(in, minor.error());
  push_money(in, *minor, currency);
  return 1;
}

/// usd "12.50": the currency is an upvalue.
int make_money_of(lua_State* in) {
  lua_settop(in, 1);
  lua_pushvalue(in, lua_upvalueindex(1));
  return make_money(in);
}

int add_money(lua_State* in) {
  const auto [left, right] = two_sums(in, "a sum");
  push_money(in, sum(in, left.minor, right.minor), left.code());
  return 1;
}

int subtract_money(lua_State* in) {
  const auto [left, right] = two_sums(in, "a difference");
  push_money(in, difference(in, left.minor, right.minor), left.code());
  return 1;
}

int multiply_money(lua_State* in) {
  const int at = money_at(in, 1) ? 1 : 2;
  const auto* amount = money_at(in, at);
  if (!amount || lua_type(in, 3 - at) != LUA_TNUMBER) no_sense(in, "a product");
  std::int64_t product = 0;
  if (lua_isinteger(in, 3 - at) != 0) {
    if (__builtin_mul_overflow(amount->minor, lua_tointeger(in, 3 - at), &product))
      raise_invalid(in, "number_out_of_range", "the product is out of range");
  } else {
    product = whole(in, static_cast<double>(amount->minor) * lua_tonumber(in, 3 - at), "the product");
  }
  push_money(in, product, amount->code());
  return 1;
}

/// Money by a number is money, money by money a number.
int divide_money(lua_State* in) {
  if (const auto* amount = money_at(in, 1); amount && lua_type(in, 2) == LUA_TNUMBER) {
    push_money(in, whole(in, static_cast<double>(amount->minor) / lua_tonumber(in, 2), "the quotient"), amount->code());
    return 1;
  }
  const auto [left, right] = two_sums(in, "a quotient");
  lua_pushnumber(in, static_cast<double>(left.minor) / static_cast<double>(right.minor));
  return 1;
}

int negate_money(lua_State* in) {
  const auto* amount = money_at(in, 1);
  push_money(in, difference(in, 0, amount->minor), amount->code());
  return 1;
}

int money_equals(lua_State* in) {
  const auto *left = money_at(in, 1), *right = money_at(in, 2);
  lua_pushboolean(in, left && right && left->minor == right->minor && left->code() == right->code());
  return 1;
}

int money_less(lua_State* in) {
  const auto [left, right] = two_sums(in, "a comparison");
  lua_pushboolean(in, left.minor < right.minor);
  return 1;
}

int money_at_most(lua_State* in) {
  const auto [left, right] = two_sums(in, "a comparison");
  lua_pushboolean(in, left.minor <= right.minor);
  return 1;
}

int money_field(lua_State* in) {
  const auto* amount = money_at(in, 1);
  const std::string_view name = lua_type(in, 2) == LUA_TSTRING ? text_at(in, 2) : "";
  if (name == "minor")
    lua_pushinteger(in, amount->minor);
  else if (name == "currency")
    push_text(in, amount->code());
  else
    raise_invalid(in, "unknown_field", "money has `minor` and `currency`, not '" + std::string(name) + "'");
  return 1;
}

// --- Time ---------------------------------------------------------------------------------------------------------

int make_instant(lua_State* in) {
  const auto parsed = parse_rfc3339(lua_type(in, 1) == LUA_TSTRING ? text_at(in, 1) : "");
  if (!parsed) raise(in, parsed.error());
  push_instant(in, *parsed);
  return 1;
}

int push_now(lua_State* in) {
  push_instant(in, {std::chrono::duration_cast<duration>(std::chrono::system_clock::now().time_since_epoch()).count()});
  return 1;
}

int make_duration(lua_State* in) {
  const double seconds = lua_tonumber(in, lua_upvalueindex(1));
  if (lua_type(in, 1) != LUA_TNUMBER) raise_invalid(in, "wrong_type", "a duration needs a number, as in seconds(5)");
  push_duration(in, duration{whole(in, lua_tonumber(in, 1) * seconds * ns_a_second, "the time")});
  return 1;
}

int add_times(lua_State* in) {
  const auto one = duration_at(in, 1), other = duration_at(in, 2);
  const auto moment = one ? instant_at(in, 2) : instant_at(in, 1);
  if (one && other)
    push_duration(in, duration{sum(in, one->count(), other->count())});
  else if (moment && (one || other))
    push_instant(in, {sum(in, moment->ns, (one ? *one : *other).count())});
  else
    no_sense(in, "a sum");
  return 1;
}

int subtract_times(lua_State* in) {
  const auto from = instant_at(in, 1), moment = instant_at(in, 2);
  const auto span = duration_at(in, 1), less = duration_at(in, 2);
  if (from && moment)
    push_duration(in, duration{difference(in, from->ns, moment->ns)});
  else if (from && less)
    push_instant(in, {difference(in, from->ns, less->count())});
  else if (span && less)
    push_duration(in, duration{difference(in, span->count(), less->count())});
  else
    no_sense(in, "a difference");
  return 1;
}

/// By a duration it gives a number, by a number a duration.
int divide_duration(lua_State* in) {
  const auto span = duration_at(in, 1), unit = duration_at(in, 2);
  if (!span || (!unit && lua_type(in, 2) != LUA_TNUMBER)) no_sense(in, "a quotient");
  const double ratio =
      static_cast<double>(span->count()) / (unit ? static_cast<double>(unit->count()) : lua_tonumber(in, 2));
  unit ? lua_pushnumber(in, ratio) : push_duration(in, duration{whole(in, ratio, "the time")});
  return 1;
}

/// `//` of two durations gives an integer, `%` a duration.
template <int Operation>
int divide_durations_whole(lua_State* in) {
  const auto span = duration_at(in, 1), unit = duration_at(in, 2);
  if (!span || !unit) no_sense(in, "a quotient");
  lua_pushinteger(in, span->count());
  lua_pushinteger(in, unit->count());
  lua_arith(in, Operation);
  if constexpr (Operation == LUA_OPMOD) push_duration(in, duration{lua_tointeger(in, -1)});
  return 1;
}

int multiply_duration(lua_State* in) {
  const int at = duration_at(in, 1) ? 1 : 2;
  if (!duration_at(in, at) || lua_type(in, 3 - at) != LUA_TNUMBER) no_sense(in, "a product");
  push_duration(in, duration{whole(in, static_cast<double>(duration_at(in, at)->count()) * lua_tonumber(in, 3 - at),
                                   "the time")});
  return 1;
}

/// Both of one kind, as nanoseconds.
std::pair<std::int64_t, std::int64_t> two_times(lua_State* in) {
  if (const auto left = instant_at(in, 1), right = instant_at(in, 2); left && right) return {left->ns, right->ns};
  if (const auto left = duration_at(in, 1), right = duration_at(in, 2); left && right)
    return {left->count(), right->count()};
  no_sense(in, "a comparison");
}

int times_equal(lua_State* in) {
  const bool same = std::string_view(kind_at(in, 1)) == kind_at(in, 2);
  lua_pushboolean(in, same && two_times(in).first == two_times(in).second);
  return 1;
}

int time_less(lua_State* in) {
  const auto [left, right] = two_times(in);
  lua_pushboolean(in, left < right);
  return 1;
}

int time_at_most(lua_State* in) {
  const auto [left, right] = two_times(in);
  lua_pushboolean(in, left <= right);
  return 1;
}

int duration_field(lua_State* in) {
  if (lua_type(in, 2) != LUA_TSTRING || text_at(in, 2) != "seconds")
    raise_invalid(in, "unknown_field", "a time has only the field `seconds`");
  lua_pushnumber(in, static_cast<double>(duration_at(in, 1)->count()) / ns_a_second);
  return 1;
}

// --- All ----------------------------------------------------------------------------------------------------------

int value_to_text(lua_State* in) {
  if (const auto* amount = money_at(in, 1))
    push_text(in, to_text(common::money{amount->minor, std::string(amount->code())}));
  else if (const auto moment = instant_at(in, 1))
    push_text(in, to_rfc3339(*moment));
  else
    push_text(in, duration_text(*duration_at(in, 1)));
  return 1;
}

int concatenate(lua_State* in) {
  luaL_tolstring(in, 1, nullptr);
  luaL_tolstring(in, 2, nullptr);
  lua_concat(in, 2);
  return 1;
}

}  // namespace

void open_values(lua_State* in) {
  open_metatable(in, money_metatable,
                 {{"__tostring", value_to_text},
                  {"__concat", concatenate},
                  {"__add", add_money},
                  {"__sub", subtract_money},
                  {"__mul", multiply_money},
                  {"__div", divide_money},
                  {"__unm", negate_money},
                  {"__eq", money_equals},
                  {"__lt", money_less},
                  {"__le", money_at_most},
                  {"__index", money_field}});
  open_metatable(in, instant_metatable,
                 {{"__tostring", value_to_text},
                  {"__concat", concatenate},
                  {"__add", add_times},
                  {"__sub", subtract_times},
                  {"__eq", times_equal},
                  {"__lt", time_less},
                  {"__le", time_at_most}});
  open_metatable(in, duration_metatable,
                 {{"__tostring", value_to_text},
                  {"__concat", concatenate},
                  {"__add", add_times},
                  {"__sub", subtract_times},
                  {"__mul", multiply_duration},
                  {"__div", divide_duration},
                  {"__idiv", divide_durations_whole<LUA_OPIDIV>},
                  {"__mod", divide_durations_whole<LUA_OPMOD>},
                  {"__eq", times_equal},
                  {"__lt", time_less},
                  {"__le", time_at_most},
                  {"__index", duration_field}});
  lua_register(in, "money", make_money);
  for (const char* const currency :
       {"usd", "eur", "gbp", "chf", "jpy", "cny", "inr", "cad", "aud", "sek", "nok", "dkk", "pln", "brl"}) {
    lua_pushstring(in, currency);
    lua_pushcclosure(in, make_money_of, 1);
    lua_setglobal(in, currency);
  }
  lua_register(in, "at", make_instant);
  lua_register(in, "now", push_now);
  constexpr std::array<std::pair<const char*, double>, 5> units{
      {{"milliseconds", 0.001}, {"seconds", 1}, {"minutes", 60}, {"hours", 3600}, {"days", 86400}}};
  for (const auto& [name, seconds] : units) {
    lua_pushnumber(in, seconds);
    lua_pushcclosure(in, make_duration, 1);
    lua_setglobal(in, name);
  }
}

void push_money(lua_State* in, std::int64_t minor, std::string_view currency) {
  money_value made{minor, {}};
  currency.copy(made.currency, sizeof(made.currency) - 1);
  push_value(in, money_metatable, made);
}

void push_instant(lua_State* in, timestamp moment) { push_value(in, instant_metatable, moment); }

void push_duration(lua_State* in, duration span) { push_value(in, duration_metatable, span); }

const money_value* money_at(lua_State* in, int index) { return value_at<money_value>(in, index, money_metatable); }

std::optional<timestamp> instant_at(lua_State* in, int index) {
  const auto* found = value_at<timestamp>(in, index, instant_metatable);
  return found ? std::optional(*found) : std::nullopt;
}

std::optional<duration> duration_at(lua_State* in, int index) {
  const auto* found = value_at<duration>(in, index, duration_metatable);
  return found ? std::optional(*found) : std::nullopt;
}

duration span_argument(lua_State* in, int index) {
  if (const auto span = duration_at(in, index)) return *span;
  if (lua_type(in, index) != LUA_TNUMBER)
    raise_invalid(in, "wrong_type", "a duration must be a number of seconds, or a value such as minutes(5)");
  return duration{whole(in, lua_tonumber(in, index) * ns_a_second, "the time")};
}

}  // namespace bv::repl
