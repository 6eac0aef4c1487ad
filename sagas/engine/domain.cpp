#include "sagas/engine/domain.hpp"

#include <iterator>

namespace bv {
namespace {

template <class To, class From>
void append(std::vector<To>& all, std::vector<From>&& more) {
  all.insert(all.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

}  // namespace

domain domain::aggregate(std::unique_ptr<runtime::aggregate_type> rules) && {
  aggregates.push_back(std::move(rules));
  return std::move(*this);
}
domain domain::aggregate(std::vector<std::unique_ptr<runtime::aggregate_type>> several) && {
  append(aggregates, std::move(several));
  return std::move(*this);
}
domain domain::view(std::unique_ptr<runtime::projection> rules, std::vector<make_query> queries) && {
  views.push_back({std::move(rules), std::move(queries)});
  return std::move(*this);
}
domain domain::view(domain_view whole) && {
  views.push_back(std::move(whole));
  return std::move(*this);
}

domain domain::saga(sagas::definition steps) && {
  definitions.push_back(std::move(steps));
  return std::move(*this);
}
domain domain::saga(std::vector<sagas::definition> several) && {
  append(definitions, std::move(several));
  return std::move(*this);
}
domain domain::reaction(sagas::reaction one) && {
  reactions.push_back(std::move(one));
  return std::move(*this);
}
domain domain::reaction(std::vector<sagas::reaction> several) && {
  append(reactions, std::move(several));
  return std::move(*this);
}
domain domain::replay_history() && {
  replays_history = true;
  return std::move(*this);
}
domain domain::delivery(sagas::delivery one) && {
  deliveries.push_back(std::move(one));
  return std::move(*this);
}
domain domain::subscriber(make_subscriber make) && {
  subscribers.push_back(std::move(make));
  return std::move(*this);
}
domain domain::service(std::shared_ptr<sagas::downstream> one) && {
  services.push_back(std::move(one));
  return std::move(*this);
}
domain domain::sample(std::vector<runtime::command_request> commands) && {
  append(sample_data, std::move(commands));
  return std::move(*this);
}
domain domain::configured(configuration by) && {
  configurations.push_back(std::move(by));
  return std::move(*this);
}
domain domain::retention(make_retention rules) && {
  retention_rules.push_back(std::move(rules));
  return std::move(*this);
}
domain domain::simulated(std::shared_ptr<const sim::playbook> by) && {
  playbook = std::move(by);
  return std::move(*this);
}

std::vector<const schema::aggregate_contract*> contracts_of(const std::vector<domain>& all) {
  std::vector<const schema::aggregate_contract*> found;
  for (const auto& one : all)
    for (const auto& type : one.aggregates) found.push_back(&type->contract());
  found.push_back(&sagas::run::contract::reflection());
  return found;
}

}  // namespace bv
