#include "protocols/edge/trial_json.hpp"

#include "protocols/edge/json_text.hpp"

namespace bv::edge {

result<std::string> trial_json(const schema::aggregate_contract& of, const trial_shown& shown, schema::instants times) {
  const auto& [before, events, after] = shown.outcome;
  json_text out;
  out.open('{').flag("accepted", events.has_value());
  if (!events) {
    const auto& why = events.error();
    out.open('{', "rejection").text("code", why.code).text("detail", why.message);
    if (!why.context.empty()) out.text("path", why.context);
    return out.close('}').close('}').take();
  }
  out.number("version", after.version).open('[', "events");
  for (const auto& event : *events) {
    out.open('{').text("eventType", of.find_event(event.ordinal)->type);
    if (shown.shows_events) {
      std::string payload;
      BV_TRY(schema::append_member_json(payload, of.event_root(), event.ordinal, event.payload, times));
      out.raw("payload", payload);
    }
    out.close('}');
  }
  out.close(']');
  if (shown.shows_states) {
    BV_TRY(out.message("before", of.state(), before.state, times));
    BV_TRY(out.message("state", of.state(), after.state, times));
  }
  return out.close('}').take();
}

}  // namespace bv::edge
