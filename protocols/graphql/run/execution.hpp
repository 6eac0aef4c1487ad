#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "protocols/graphql/run/writer.hpp"

namespace bv::graphql {

/// Runs a query, or the fields of a mutation one after the other. `done` is called once, on any thread, with the function that
/// writes the answer: so that can be left to a thread which has the time.
void execute(std::shared_ptr<const plan> whole, asker by, std::function<void(std::function<written_answer()>)> done);

/// A subscription that may begin.
struct feed {
  edge::clearance cleared;
  runtime::log_cursor after;
};
/// It goes on after `resumed_at`, or else after its argument `after`, or else from now. Errors: as door::clear() and door::cursor().
void clear_feed(const plan& whole, const asker& by, std::optional<std::string_view> resumed_at,
                std::function<void(result<feed>)> answer);

}  // namespace bv::graphql
