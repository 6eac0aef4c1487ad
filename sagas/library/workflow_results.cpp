// The results of a workflow's calls, as its function reads them.
#include <bitvelocity/workflow.hpp>
#include <stdexcept>

#include "sagas/engine/linking/contract_directory.hpp"

namespace bv {

const std::vector<bytes>& call_result::encoded_events(std::string_view type) const {
  if (target_ != call::target::entity || target_name_ != type)
    throw std::runtime_error("the call was not a command to a '" + std::string(type) + "', so it has no such events");
  if (outcome_.events_unavailable)
    throw std::runtime_error("the command succeeded, but its events are too large or were stored by an older node");
  return outcome_.events;
}

std::vector<named_event> call_result::named_events() const {
  std::vector<named_event> named;
  named.reserve(outcome_.events.size());
  for (const auto& payload : encoded_events(target_name_)) {
    // {"NAME":FIELDS}
    const auto text = contracts_
                          ? detail::message_to_json(
                                detail::value_or_throw(contracts_->aggregate(target_name_))->event_root(), payload)
                          : payload;
    const auto colon = text.find(':');
    named.push_back({text.substr(2, colon - 3), json_text(text.substr(colon + 1, text.size() - colon - 2))});
  }
  return named;
}

json_text call_result::json() const {
  if (target_ == call::target::http) return response<http_response>().json();
  if (target_ == call::target::entity || target_ == call::target::service)
    throw std::runtime_error("the result of a command or of a service adapter is not JSON");
  if (target_ == call::target::state && outcome_.version == 0) return {};
  const schema::struct_type* type = nullptr;
  if (contracts_ && target_ == call::target::query)
    type = &detail::value_or_throw(contracts_->query(target_name_))->answer();
  if (contracts_ && target_ == call::target::state)
    type = &detail::value_or_throw(contracts_->aggregate(target_name_))->state();
  return json_text(type != nullptr ? detail::message_to_json(*type, outcome_.body) : outcome_.body);
}

}  // namespace bv
