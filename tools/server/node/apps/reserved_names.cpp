#include "tools/server/node/apps/reserved_names.hpp"

#include <algorithm>

#include "base/schema/contract.hpp"
#include "sagas/engine/apps/app_choice.hpp"

namespace bv::tools {

void reserved_names::reset(app_record record) {
  const std::scoped_lock lock(mutex_);
  record_ = std::move(record);
}

std::vector<std::string> reserved_names::announced() const {
  const std::scoped_lock lock(mutex_);
  std::vector<std::string> names;
  names.reserve(record_.types.size() + record_.sagas.size());
  for (const auto& type : record_.types) names.push_back("type:" + type);
  for (const auto& saga : record_.sagas) names.push_back("saga:" + saga);
  return names;
}

result<void> reserved_names::add(const std::vector<std::string>& announced) {
  const std::scoped_lock lock(mutex_);
  auto merged = record_;
  for (const auto& part : app_choice_of(hosted_).off) {
    for (const auto& type : part.aggregates)
      if (std::ranges::count(announced, "type:" + type->contract().name()) > 0)
        merged.types.insert(type->contract().name());
    for (const auto& saga : part.definitions)
      if (std::ranges::count(announced, "saga:" + saga.name) > 0) merged.sagas.insert(saga.name);
  }
  // This program may have been built without the application.
  constexpr std::string_view type_prefix = "type:";
  for (const auto& name : announced)
    if (name.starts_with(type_prefix) && !find_domain_of(hosted_, name.substr(type_prefix.size())))
      merged.types.insert(name.substr(type_prefix.size()));
  if (merged != record_) BV_TRY(write_app_record(data_dir_, merged));
  record_ = std::move(merged);
  return {};
}

app_record::names reserved_names::types() const {
  const std::scoped_lock lock(mutex_);
  return record_.types;
}

std::vector<const schema::aggregate_contract*> reserved_names::contracts() const {
  const std::scoped_lock lock(mutex_);
  auto found = contracts_of(app_choice_of(hosted_).off);
  std::erase_if(found, [&](const auto* contract) { return !record_.types.contains(contract->name()); });
  return found;
}

}  // namespace bv::tools
