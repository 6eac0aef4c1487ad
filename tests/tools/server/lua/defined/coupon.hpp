#pragma once

#include <boost/json/parse.hpp>

#include "tools/server/lua/session.hpp"

namespace bv::test {

/// The coupon that the tests define, with rules of their choice.
inline repl::actor_definition lua_coupon(const std::string& rules = {}) {
  return {"coupon",
          boost::json::parse(R"({
            "state": {"percent": "integer", "uses_left": "integer", "worth": "money", "tags": {"list": "text"}, "status": "draft | open", "used": {"list": {"by": "text", "at": "instant"}}},
            "commands": {"issue": {"percent": {"1": "integer", "min": 1, "max": 90, "doc": "Off."}, "uses": "integer"}, "redeem": {"by": {"1": "text", "min": 1}}},
            "events": {"issued": {"percent": "integer", "uses": "integer"}, "redeemed": {"by": "text", "at": "instant"}}})")
              .as_object(),
          {rules.empty() ? R"(return {
            decide = function(state, command, context)
              if command[1] == "issue" then return {"issued", percent = command.percent, uses = command.uses} end
              if state.uses_left == 0 then reject("coupon_used_up", "used as often as it may be") end
              return {"redeemed", by = command.by, at = context.now}
            end,
            evolve = function(state, event)
              if event[1] == "issued" then
                state.percent, state.uses_left, state.status, state.worth = event.percent, event.uses, "open", usd(event.percent)
              else
                state.uses_left = state.uses_left - 1
                state.used[#state.used + 1] = {by = event.by, at = event.at}
              end
            end})"
                         : rules}};
}

}  // namespace bv::test
