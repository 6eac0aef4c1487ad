#include "runtime/region/control/decision.hpp"

#include <utility>

#include "base/hash.hpp"
#include "base/schema/contract.hpp"

namespace bv::runtime::region::decision {

result<std::vector<event>> decide(const state& current, const command& cmd, const context& /*ctx*/) {
  const auto id = std::visit([](const auto& request) { return request.operation; }, cmd);
  if (!current.promotion.empty() || id <= current.aborted_through) return std::vector<event>{};
  const auto* const proposal = std::get_if<promote>(&cmd);
  return std::vector<event>{proposal ? event(promoted{proposal->promotion}) : event(aborted{id})};
}

void evolve(state& current, const event& happened) {
  if (const auto* const decided = std::get_if<promoted>(&happened)) current.promotion = decided->promotion;
  if (const auto* const ended = std::get_if<aborted>(&happened)) current.aborted_through = ended->operation;
}

std::unique_ptr<aggregate_type> make_type() { return std::make_unique<typed_aggregate<contract>>(); }

void submit(gateway& local, const command& cmd, timestamp deadline, std::function<void(result<state>)> done) {
  const auto key = entity_key::trusted(entity_key::default_tenant, contract::reflection().name(), "promotion");
  // The ID lets the cluster resend the command after a leader change.
  auto message = contract::encode(cmd);
  auto id = to_hex(hash128(message));
  local.ask({.entity = key,
             .command = std::move(message),
             .command_id = std::move(id),
             .from = {.source = origin::node},
             .deadline = deadline,
             .expected_version = {}},
            [&local, key, deadline, done = std::move(done)](const result<receipt>& accepted) {
              if (!accepted) return done(failure(accepted.error()));
              local.view({.entity = key, .deadline = deadline}, [done](const result<entity_view>& seen) {
                state current;
                const auto read = seen.and_then([&](const entity_view& view) { return decode(view.state, current); });
                done(read.map([&] { return current; }));
              });
            });
}

}  // namespace bv::runtime::region::decision
