#include "protocols/command_line/log_reading.hpp"

#include <algorithm>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "protocols/rpc/waiting.hpp"

namespace bv::tools {

/// It is the first thing that whoever follows the log is told.
result<runtime::log_cursor> end_of_log(rpc::node_client& node, const client_manner& how) {
  std::shared_ptr<void> following;
  BV_ASSIGN(const auto told, rpc::answer_to<std::string>(
                                 [&](rpc::answer_handler<std::string> answer) {
                                   const auto waiting =
                                       std::make_shared<rpc::answer_handler<std::string>>(std::move(answer));
                                   following = node.follow({}, [waiting](const result<rpc::followed_events>& seen) {
                                     const auto once = std::exchange(*waiting, nullptr);
                                     if (once) once(seen ? result<std::string>(seen->cursor) : failure(seen.error()));
                                   });
                                 },
                                 how.timeout));
  return runtime::parse_cursor(told);
}

bool has_reached(const runtime::log_cursor& at, const runtime::log_cursor& end) {
  return at.offsets.size() == end.offsets.size() &&
         std::equal(at.offsets.begin(), at.offsets.end(), end.offsets.begin(),
                    [](auto one, auto other) { return one >= other; });
}

result<void> read_log(rpc::node_client& node, rpc::follow_request what,
                      const std::function<result<bool>(const rpc::followed_events&)>& use) {
  const auto done = std::make_shared<std::promise<result<void>>>();
  auto outcome = done->get_future();
  const auto following =
      node.follow(std::move(what), [done, &use, over = false](const result<rpc::followed_events>& seen) mutable {
        if (over) return;
        const auto more = seen ? use(*seen) : result<bool>(failure(seen.error()));
        if (more && *more) return;
        over = true;
        done->set_value(more ? result<void>() : failure(more.error()));
      });
  return outcome.get();
}

}  // namespace bv::tools
