#include <algorithm>
#include <bitvelocity/view.hpp>

#include "runtime/read_models/table_identity.hpp"
#include "sagas/engine/linking/link_domains.hpp"

namespace bv {

result<std::shared_ptr<void>> detail::tenant_caches::find_or_make(std::string_view tenant,
                                                                  const runtime::projection_view& served,
                                                                  std::shared_ptr<void> (*make)()) {
  const std::scoped_lock lock(mutex_);
  BV_ASSIGN(const auto identity, served.get(runtime::table_identity_key));
  const auto generation = identity.value_or("");
  if (std::exchange(generation_, generation) != generation) by_recency_.clear();
  auto found = std::ranges::find_if(by_recency_, [&](const auto& entry) { return entry.first == tenant; });
  if (found == by_recency_.end()) {
    if (by_recency_.size() == tenants_max) by_recency_.pop_back();
    found = by_recency_.emplace(by_recency_.end(), tenant, make());
  }
  std::rotate(by_recency_.begin(), found, found + 1);
  return by_recency_.front().second;
}

class view::projection final : public runtime::projection, public sagas::linkable<runtime::projection> {
 public:
  explicit projection(view said) : said_(std::move(said)) {}

  std::string name() const override { return said_.name_; }
  std::uint32_t revision() const override { return said_.revision_.number; }
  runtime::event_order order() const override { return said_.order_; }
  std::optional<runtime::per_shard_rows> per_shard() const override { return said_.per_shard_; }
  bool handles_deletion() const override { return said_.handles_deletion_; }
  bool applies_pending() const override { return said_.mergeable_; }
  bool caches_rows() const override { return said_.caches_rows_; }
  std::vector<runtime::event_interest> interests() const override {
    std::vector<runtime::event_interest> all;
    for (const auto& [events, note] : said_.handlers_) {
      const auto same_type = std::ranges::find(all, events.type, &runtime::event_interest::type);
      if (same_type == all.end())
        all.push_back(events);
      else if (same_type->ordinals.empty() || events.ordinals.empty())
        same_type->ordinals.clear();  // all events of the type
      else
        same_type->ordinals.push_back(events.ordinals.front());
    }
    return all;
  }
  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& all) const override {
    rows of_tenant(all, logged.entity.tenant());
    for (const auto& [events, note] : said_.handlers_)
      if (runtime::wanted({&events, 1}, logged.entity.type(), logged.ordinal)) BV_TRY(note(logged, of_tenant));
    return {};
  }

  result<std::shared_ptr<const runtime::projection>> link(
      const std::shared_ptr<const sagas::contract_directory>& contracts,
      const runtime::note_handler& notes) const override {
    auto linked = said_;
    for (const auto& [name, handler] : std::exchange(linked.handlers_by_name_, {})) {
      BV_ASSIGN(const auto event, sagas::link_event(*contracts, name, "read model '" + said_.name_ + "'", notes));
      if (!event) continue;
      linked.add({event->contract->name(), {event->ordinal}},
                 [contracts, event = *event, handler = handler](const runtime::logged_event& logged,
                                                                rows& into) -> result<void> {
                   BV_ASSIGN(auto fields, event.to_json(logged.payload));
                   return handler(into, detail::with_event(logged, json_text(std::move(fields))));
                 });
    }
    return std::make_shared<const projection>(std::move(linked));
  }

 private:
  const view said_;
};

view& view::add(runtime::event_interest events, noting note) {
  handlers_.emplace_back(std::move(events), std::move(note));
  return *this;
}

view& view::on(std::string event, result<void> (*handler)(rows&, const happened<json_text>&)) {
  handlers_by_name_.emplace_back(std::move(event), handler);
  return *this;
}

view::operator domain_view() const { return {std::make_shared<const projection>(*this), queries_}; }

}  // namespace bv
