// Validates a schedule's settings, whether they come from a command or from code.
#include <chrono>
#include <initializer_list>
#include <string>

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "sagas/engine/schedules/decide.hpp"
#include "sagas/engine/schedules/rule.hpp"

namespace bv::sagas::schedule {
namespace {

template <class Policy>
result<Policy> parse_policy(std::string_view name, std::initializer_list<Policy> policies, const char* field) {
  std::string names;
  for (const auto policy : policies) {
    if (to_string(policy) == name) return policy;
    names.append(names.empty() ? "" : ", ").append(to_string(policy));
  }
  return failure(error_kind::invalid, "unknown_value", "'" + std::string(name) + "' is not one of " + names, field);
}

result<void> check_input_json(const settings& wanted) {
  if (wanted.input.empty()) return {};
  const auto json = schema::json_tape::parse(wanted.input);
  if (!json) return malformed("schedule_input_invalid", "the input is not JSON: " + describe(json.error()), "input");
  if (json->root().of != schema::json_node::type::object)
    return malformed("schedule_input_invalid", "the input must be a JSON object", "input");
  if (!wanted.time_field.empty() && schema::find_member(json->root(), wanted.time_field))
    return malformed("schedule_input_invalid",
                     "the input must omit '" + wanted.time_field + "', which receives the scheduled time", "input");
  return {};
}

}  // namespace

result<overlap_policy> parse_overlap_policy(std::string_view name) {
  using enum overlap_policy;
  return parse_policy(name, {skip, queue, allow, replace}, "overlap");
}

result<missed_policy> parse_missed_policy(std::string_view name) {
  using enum missed_policy;
  return parse_policy(name, {latest, skip, all}, "missed");
}

settings settings_of(const declaration& declared) {
  return {declared.rule,       declared.zone,    declared.saga,   declared.input,
          declared.time_field, declared.overlap, declared.missed, declared.catch_up_max};
}

std::string input_for(const settings& checked, timestamp scheduled_at) {
  auto input = checked.input.empty() ? "{}" : checked.input;
  if (checked.time_field.empty()) return input;
  const auto inside = input.find('{') + 1;
  const bool has_members = input[input.find_first_not_of(" \t\r\n", inside)] != '}';
  std::string member;
  schema::append_json_string(member, checked.time_field);
  return input.insert(inside, member + ":\"" + to_rfc3339(scheduled_at) + (has_members ? "\"," : "\""));
}

result<void> check_settings(const settings& wanted, const input_encoder& encode_input) {
  constexpr timestamp sample_time = timestamp{} + std::chrono::days{20'000};
  BV_TRY(time_rule::parse(wanted.rule, wanted.zone));
  BV_TRY(check_input_json(wanted));
  const auto input = encode_input(wanted.saga, input_for(wanted, sample_time));
  if (input) return {};
  if (input.error().code == "saga_definition_unknown")
    return rejected("schedule_saga_unknown", input.error().message, "saga");
  return malformed("schedule_input_invalid", "the saga '" + wanted.saga + "' rejects it: " + describe(input.error()),
                   "input");
}

result<void> check_declaration(const declaration& declared, const input_encoder& encode_input) {
  if (const auto key = entity_key::make(entity_key::default_tenant, type_name, declared.name); !key)
    return failure(error_kind::invalid, "schedule_name_invalid", key.error().message, "name");
  const auto wanted = settings_of(declared);
  BV_TRY(validate(wanted));
  return check_settings(wanted, encode_input);
}

}  // namespace bv::sagas::schedule
