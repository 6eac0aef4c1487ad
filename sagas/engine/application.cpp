#include "sagas/engine/application.hpp"

#include <map>
#include <utility>

#include "sagas/engine/saga_list.hpp"

namespace bv::sagas {
namespace {

template <class Each>
void append(std::vector<Each>& all, const std::vector<Each>& more) {
  all.insert(all.end(), more.begin(), more.end());
}

/// The served tables of a node, by name.
struct all_views final : runtime::facts {
  std::optional<bytes> find(std::string_view projection, std::string_view key) const override {
    const auto view = by_name.find(projection);
    return view == by_name.end() ? std::nullopt : view->second->get(key).value_or(std::nullopt);
  }
  std::map<std::string, std::shared_ptr<const runtime::projection_view>, std::less<>> by_name;
};

/// A query that may look into the other read models too.
class informed_query final : public runtime::query_handler {
 public:
  informed_query(std::unique_ptr<runtime::query_handler> query, std::shared_ptr<const all_views> views)
      : query_(std::move(query)), views_(std::move(views)) {}

  const schema::query_contract& contract() const override { return query_->contract(); }
  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    auto informed = from;
    informed.known = views_.get();
    return query_->answer(parameters, informed, tenant);
  }

 private:
  const std::unique_ptr<runtime::query_handler> query_;
  const std::shared_ptr<const all_views> views_;
};

}  // namespace

application::application(const std::vector<domain>& domains, std::vector<std::shared_ptr<downstream>> services,
                         runtime::note_handler notes) {
  engine_options engine{.definitions = {}, .services = std::move(services), .notes = notes};
  for (const auto& each : domains) {
    append(aggregates_, each.aggregates);
    append(views_, each.views);
    append(engine.definitions, each.definitions);
    append(engine.services, each.services);
    if (!each.reactions.empty()) handlers_.push_back(make_reactions(each.name, each.reactions, notes));
    for (const auto& one : each.deliveries) handlers_.push_back(make_delivery(one, notes));
  }
  engine_ = make_engine(std::move(engine));
  aggregates_.push_back(make_saga(engine_));
  views_.push_back(saga_view());
}

void application::register_with(runtime::node_options& node) const {
  append(node.aggregates, aggregates_);
  for (const auto& one : views_) node.projections.push_back(one.rules);
  append(node.handlers, handlers_);
}

query_handlers application::queries(const view_finder& find) const {
  query_handlers all;
  const auto served = std::make_shared<all_views>();
  for (const auto& one : views_) {
    const auto view = served->by_name[one.rules->name()] = find(one.rules->name());
    for (const auto& make : one.queries) all.push_back(std::make_unique<informed_query>(make(view), served));
  }
  return all;
}

std::vector<const schema::aggregate_contract*> application::contracts() const {
  std::vector<const schema::aggregate_contract*> all;
  for (const auto& type : aggregates_) all.push_back(&type->contract());
  return all;
}

}  // namespace bv::sagas
