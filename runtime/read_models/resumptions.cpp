#include "runtime/read_models/resumptions.hpp"

#include <utility>

#include "base/schema/contract.hpp"

namespace bv::runtime::resumptions {

result<std::vector<event>> decide(const state& /*current*/, const command& cmd, const context& /*ctx*/) {
  const auto* const request = std::get_if<skip>(&cmd);
  return std::vector<event>{request ? event(skipped{request->shard, request->offset}) : event(retried{})};
}

void evolve(state& current, const event& happened) {
  if (std::holds_alternative<skipped>(happened)) ++current.skipped_events;
}

entity_key key(std::string_view read_model) {
  // A read model with an invalid name stops when it opens its table.
  const auto& type = contract::reflection().name();
  return entity_key::make(entity_key::default_tenant, type, read_model)
      .value_or(entity_key::trusted(entity_key::default_tenant, type, "invalid-name"));
}

std::unique_ptr<aggregate_type> make_type() { return std::make_unique<typed_aggregate<contract>>(); }

result<bool> reader::read() {
  constexpr std::size_t page_size = 256;
  while (true) {
    BV_ASSIGN(const auto requests, log_.history(key_, version_, page_size));
    if (requests.empty()) return std::exchange(reported_version_, version_) < version_;
    for (const auto& logged : requests) {
      event request;
      BV_TRY(contract::decode(logged.payload, request));
      if (const auto* const position = std::get_if<skipped>(&request))
        skipped_.insert({storage::shard_id{position->shard}, storage::event_offset{position->offset}});
      version_ = logged.version;
    }
  }
}

}  // namespace bv::runtime::resumptions
