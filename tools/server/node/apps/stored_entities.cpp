#include "tools/server/node/apps/stored_entities.hpp"

#include <map>

#include "base/text/split.hpp"
#include "runtime/entities/entity.hpp"
#include "runtime/partial/shard_read.hpp"
#include "runtime/shard_of.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"

namespace bv::tools {
namespace {

/// Its version, its state, and whether it is deleted.
using stored_entity = std::tuple<std::uint64_t, bytes, bool>;

class stored_entities final : public edge::stored_data {
 public:
  /// A node that joined its cluster later has an application's entities without their stored contracts. So a type
  /// counts as the application's unless the stored contract is another.
  stored_entities(const stored_data_source& source, const edge::contract_book& stored) : source_(source) {
    auto all = contracts_of(source.hosted);
    for (const auto& part : app_choice_of(source.hosted).off)
      for (const auto& type : part.aggregates) {
        const auto& contract = type->contract();
        if (const auto* known = stored.find(contract.name()); known && !have_same_origin(*known, contract)) continue;
        switched_off_.emplace(contract.name(), type.get());
        all.push_back(&contract);
      }
    contracts_ = edge::contract_book(std::move(all));
    read_.emplace(source.log, source.calls, "stored_entity",
                  [&store = source.store, &bounds = source.bounds, types = switched_off_](
                      storage::shard_id shard, const entity_key& entity) -> result<stored_entity> {
                    const auto type = types.find(entity.type());
                    if (type == types.end()) return failure(runtime::shard_unavailable(shard));
                    BV_ASSIGN(const auto found, runtime::recover_entity(store, shard, entity, *type->second, bounds));
                    return stored_entity{found.version, type->second->encode(*found.state), found.deleted};
                  });
  }

  const edge::contract_book& contracts() const override { return contracts_; }
  const edge::contract_book& with_events() const override { return source_.with_events; }

  result<void> check_complete() const override {
    std::vector<std::string> missing;
    for (const auto& type : source_.reserved.types())
      if (!contracts_.find(type)) missing.push_back(type);
    if (missing.empty()) return {};
    return failure(
        error_kind::conflict, "app_not_built",
        "nothing was done, because this program cannot search the stored entities of the types " + join(missing, ", ") +
            ". Run the node with a program that includes their applications (-Dapps); they can stay switched off");
  }

  result<std::string> open_item(std::string_view type, bytes_view state) const override {
    const auto* const owner = domain_of_type(type);
    return owner && owner->open_item ? owner->open_item(type, state) : std::string();
  }

  result<std::optional<retained_data>> retained(std::string_view type, bytes_view state) const override {
    const auto* const owner = domain_of_type(type);
    if (!owner || !owner->retained) return std::nullopt;
    return owner->retained(type, state);
  }

  bool is_hosted(std::string_view type) const override { return !switched_off_.contains(type); }

  void view(runtime::view_request request, runtime::view_handler answer) override {
    if (is_hosted(request.entity.type())) return source_.entities.view(std::move(request), std::move(answer));
    auto respond = [answer = std::move(answer)](const result<stored_entity>& found) {
      if (!found) return answer(failure(found.error()));
      const auto& [version, state, deleted] = *found;
      answer(runtime::entity_view{.version = version, .state = state, .deleted = deleted});
    };
    const auto shard = runtime::shard_of(request.entity, source_.log.shard_count());
    if (source_.log.holds(shard)) return respond((*read_)(shard, request.entity));
    read_->start(shard, request.entity, std::move(respond));
  }
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    source_.entities.ask(std::move(request), std::move(answer));
  }
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override {
    source_.entities.when_current(deadline, std::move(done));
  }

 private:
  [[nodiscard]] const domain* domain_of_type(std::string_view type) const {
    return find_domain_of(is_hosted(type) ? source_.hosted : app_choice_of(source_.hosted).off, type);
  }

  const stored_data_source source_;
  std::optional<runtime::shard_read<entity_key, stored_entity>> read_;
  std::map<std::string, const runtime::aggregate_type*, std::less<>> switched_off_;
  edge::contract_book contracts_{std::vector<const schema::aggregate_contract*>()};
};

}  // namespace

result<std::unique_ptr<edge::stored_data>> make_stored_data(const stored_data_source& source) {
  if (app_choice_of(source.hosted).off.empty())
    return std::make_unique<stored_entities>(source, edge::contract_book(contracts_of(source.hosted)));
  BV_ASSIGN(const auto stored, read_stored_contracts(source.data_dir));
  BV_ASSERT(stored != nullptr, "a node stores its contracts before it serves");
  return std::make_unique<stored_entities>(source, edge::contract_book(stored->aggregates()));
}

}  // namespace bv::tools
