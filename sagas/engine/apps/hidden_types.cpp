#include "sagas/engine/apps/hidden_types.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "sagas/engine/linking/link_domains.hpp"

namespace bv::sagas {
namespace {

class narrowed_projection final : public runtime::projection {
 public:
  narrowed_projection(std::shared_ptr<const runtime::projection> rules, const type_names& hidden)
      : rules_(std::move(rules)) {
    auto identity = std::to_string(rules_->revision());
    for (auto& interest : rules_->interests())
      if (hidden.contains(interest.type))
        identity += " " + interest.type;
      else
        interests_.push_back(std::move(interest));
    BV_ASSERT(!interests_.empty(), "a read model follows a type of its own application");
    BV_ASSERT(!rules_->holds_events() && !rules_->is_remote(), "a narrowed read model needs no more than is forwarded");
    revision_ = static_cast<std::uint32_t>(hash64(identity));
  }

  std::uint32_t revision() const override { return revision_; }
  std::vector<runtime::event_interest> interests() const override { return interests_; }

  std::string name() const override { return rules_->name(); }
  runtime::event_order order() const override { return rules_->order(); }
  std::optional<runtime::per_shard_rows> per_shard() const override { return rules_->per_shard(); }
  bool tolerates_retention() const override { return rules_->tolerates_retention(); }
  bool loses_dropped_events() const override { return rules_->loses_dropped_events(); }
  bool handles_deletion() const override { return rules_->handles_deletion(); }
  bool caches_rows() const override { return rules_->caches_rows(); }
  bool serves_cursors() const override { return rules_->serves_cursors(); }
  bool applies_pending() const override { return rules_->applies_pending(); }
  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    return rules_->apply(event, rows);
  }

 private:
  const std::shared_ptr<const runtime::projection> rules_;
  std::vector<runtime::event_interest> interests_;
  std::uint32_t revision_ = 0;
};

using shared_type_names = std::shared_ptr<const type_names>;

void fail_if_hidden(call& request, const type_names& hidden) {
  if (request.to == call::target::entity && hidden.contains(request.name))
    request =
        failed_call({error_kind::not_found, "app_off",
                     "the type '" + request.name + "' belongs to an application that is switched off", "[node] apps"});
}

void hide_from_step(step_function& function, const shared_type_names& hidden) {
  if (!function) return;
  function = [inner = std::move(function), hidden](const void* input, const step_results& results, calls& requests) {
    inner(input, results, requests);
    for (auto& request : requests)
      if (request) fail_if_hidden(*request, *hidden);
  };
}

void hide_from_reaction(reaction& rule, const shared_type_names& hidden) {
  rule.respond = [inner = std::move(rule.respond), hidden](const runtime::logged_event& event, bytes_view state) {
    auto requests = inner(event, state);
    if (requests)
      for (auto& request : *requests) fail_if_hidden(request, *hidden);
    return requests;
  };
}

}  // namespace

void hide_types(domain& hosted, const type_names& hidden, const std::shared_ptr<const contract_directory>& contracts) {
  const auto is_hidden = [&](const auto& source) { return hidden.contains(source.type); };
  for (auto& model : hosted.views) {
    // The events that it follows by name are among its interests only once it is linked.
    if (const auto* unlinked = dynamic_cast<const linkable<runtime::projection>*>(model.rules.get())) {
      auto linked = unlinked->link(contracts, {});
      BV_ASSERT(linked.has_value(), "a built-in read model names existing events");
      model.rules = *std::move(linked);
    }
    if (std::ranges::any_of(model.rules->interests(), is_hidden))
      model.rules = std::make_shared<const narrowed_projection>(model.rules, hidden);
  }
  std::erase_if(hosted.subscribers, [&](const make_subscriber& make) {
    return std::ranges::any_of(make([](const runtime::note&) {})->interests(), is_hidden);
  });
  std::erase_if(hosted.reactions, is_hidden);

  const auto shared = std::make_shared<const type_names>(hidden);
  for (auto& rule : hosted.reactions) hide_from_reaction(rule, shared);
  for (auto& saga : hosted.definitions)
    for (auto& listed : saga.steps)
      for (auto& action : listed.acts) {
        hide_from_step(action.forward, shared);
        hide_from_step(action.backward, shared);
      }
}

}  // namespace bv::sagas
