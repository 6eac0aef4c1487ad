#include "tools/server/node/apps/app_switch.hpp"

#include <algorithm>
#include <map>

#include "base/schema/contract_builder.hpp"
#include "base/schema/sagas/saga.hpp"
#include "base/text/split.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/read_models/drop_read_model.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"

namespace bv::tools {
namespace {

/// What the log has.
struct log_contents {
  app_record::names types, sagas;
  std::map<entity_key, std::string> unfinished;  ///< runs, with the names of their sagas
};

result<log_contents> read_log_contents(const log_scanner& scan) {
  namespace run = sagas::run;
  const std::vector bounds{runtime::interest_in<run::contract, run::started, run::restarted, run::completed,
                                                run::compensated, run::discarded>()};
  log_contents found;
  result<void> decoded;
  BV_TRY(scan([&](const entity_key& entity, std::uint64_t version, std::span<const storage::event_view> events) {
    if (version > 0) found.types.emplace(entity.type());  // a rejected command has a record too
    for (const auto& stored : events) {
      if (!decoded || !runtime::wanted(bounds, entity.type(), stored.ordinal)) continue;
      run::event event;
      decoded = run::contract::decode(stored.payload, event);
      if (const auto* const started = std::get_if<run::started>(&event))
        found.sagas.insert(found.unfinished[entity] = started->definition);
      else if (const auto* const restarted = std::get_if<run::restarted>(&event))
        found.unfinished[entity] = restarted->start.definition;
      else
        found.unfinished.erase(entity);
    }
  }));
  BV_TRY(decoded);
  return found;
}

/// With its dead letters.
app_record::names saga_names_of(const domain& part) {
  app_record::names names;
  for (const auto& saga : part.definitions) names.insert(saga.name);
  for (const auto& saga : sagas::dead_letters_of(part.name, part.reactions, {})) names.insert(saga.name);
  for (const auto& delivery : part.deliveries) names.insert(sagas::dead_letters_of(delivery, {}).name);
  return names;
}

/// The stored types of applications that this program was built without. Only the path of a contract shows that it was
/// built in: all versions have kept those of applications in subfolders of `actors`.
app_record::names omitted_types(const std::vector<domain>& hosted, const rpc::received_contracts* stored) {
  app_record::names types;
  if (!stored) return types;
  for (const auto* contract : stored->aggregates()) {
    const std::string_view path = contract->source().roots.front().getProto().getDisplayName().cStr();
    if (path.starts_with("actors/") && std::ranges::count(path, '/') > 1) types.insert(contract->name());
  }
  for (const auto* contract : own_contracts(hosted)) types.erase(contract->name());
  for (const auto* contract : contracts_of(app_choice_of(hosted).off)) types.erase(contract->name());
  return types;
}

/// Stored data under names that both the user and an application want.
struct name_conflicts {
  std::vector<std::string> data;
  app_names apps;

  void add(const domain& part, std::string description) {
    data.push_back(std::move(description));
    for (const auto& app : part.apps)
      if (std::ranges::count(apps, app) == 0) apps.push_back(app);
  }
};

class switch_planner {
 public:
  switch_planner(const std::vector<domain>& hosted, const rpc::received_contracts* stored, const log_scanner& scan,
                 bool is_partial, app_record before)
      : hosted_(hosted),
        choice_(app_choice_of(hosted)),
        stored_(stored),
        scan_(scan),
        is_partial_(is_partial),
        were_on_(before.on.begin(), before.on.end()),
        planned_{std::move(before)} {}

  result<app_switch> plan() && {
    planned_.record.on = {choice_.on.begin(), choice_.on.end()};
    for (const auto& part : choice_.off) BV_TRY(switch_off(part));
    for (const auto& name : omitted_types(hosted_, stored_)) BV_TRY(reserve_type(name));
    for (const auto& part : hosted_) {
      if (!part.apps.empty()) BV_TRY(switch_on(part));
      if (!part.choice) check_user_domain(part);
    }
    BV_TRY(report_conflicts());
    return std::move(planned_);
  }

 private:
  result<const log_contents*> contents() {
    if (!contents_) {
      BV_ASSIGN(contents_, read_log_contents(scan_));
    }
    return &contents_.value();
  }

  [[nodiscard]] const schema::aggregate_contract* stored_contract(const std::string& type) const {
    if (!stored_) return nullptr;
    const auto found = std::ranges::find(stored_->aggregates(), type, &schema::aggregate_contract::name);
    return found == stored_->aggregates().end() ? nullptr : *found;
  }

  result<void> switch_off(const domain& part) {
    const bool was_on = is_hosted(part.apps, were_on_);
    for (const auto& type : part.aggregates) {
      const auto& name = type->contract().name();
      // The stored contract is the better evidence, because an earlier version does not update the record.
      const auto* const stored = stored_contract(name);
      if (stored ? have_same_origin(*stored, type->contract()) : was_on) BV_TRY(reserve_type(name));
    }
    return was_on ? reserve_sagas(part) : result<void>();
  }

  result<void> reserve_type(const std::string& name) {
    if (planned_.record.types.contains(name)) return {};
    BV_ASSIGN(const auto* log, contents());
    if (is_partial_ || log->types.contains(name))
      planned_.record.types.insert(name);
    else if (stored_contract(name))
      planned_.unused_contracts.insert(name);
    return {};
  }

  result<void> reserve_sagas(const domain& part) {
    BV_ASSIGN(const auto* log, contents());
    const auto names = saga_names_of(part);
    for (const auto& saga : part.definitions)
      if (is_partial_ || log->sagas.contains(saga.name)) planned_.record.sagas.insert(saga.name);
    std::vector<std::string> runs;
    for (const auto& [run, saga] : log->unfinished)
      if (names.contains(saga)) runs.push_back(run.text());
    if (runs.empty()) return {};
    auto apps = part.apps;
    std::erase_if(apps, [&](const std::string& name) { return !is_hosted({name}, were_on_); });
    return failure(error_kind::conflict, "app_has_unfinished_sagas",
                   join(apps, " and ") + " cannot be switched off, because these sagas have not ended: " +
                       schema::in_a_line(runs) + ". Run the node with apps = " + to_toml_list(were_on_) +
                       " until they have ended, or cancel or discard them; `bv sagas` and `bv deadletters` list them",
                   "[node] apps");
  }

  result<void> switch_on(const domain& part) {
    for (const auto& type : part.aggregates) {
      const auto& name = type->contract().name();
      planned_.record.types.erase(name);
      if (const auto* const stored = stored_contract(name); !stored || have_same_origin(*stored, type->contract()))
        continue;
      BV_ASSIGN(const auto* log, contents());
      if (is_partial_ || log->types.contains(name))
        used_by_user_.add(part, "entities of your own type '" + name + "'");
      else
        planned_.unused_contracts.insert(name);
    }
    for (const auto& name : saga_names_of(part)) {
      planned_.record.sagas.erase(name);
      if (planned_.record.user_sagas.erase(name) == 0) continue;
      BV_ASSIGN(const auto* log, contents());
      if (is_partial_ || log->sagas.contains(name)) used_by_user_.add(part, "runs of your own saga '" + name + "'");
    }
    for (const auto& view : part.views)
      if (planned_.record.user_read_models.erase(view.rules->name()) > 0)
        planned_.foreign_read_models.insert(view.rules->name());
    return {};
  }

  void check_user_domain(const domain& own) {
    auto& record = planned_.record;
    for (const auto& off : choice_.off) {
      for (const auto& type : own.aggregates)
        if (const auto& name = type->contract().name();
            record.types.contains(name) && find_domain_of(choice_.off, name) == &off)
          used_by_app_.add(off, "entities of the type '" + name + "'");
      for (const auto& saga : own.definitions) {
        if (std::ranges::count(off.definitions, saga.name, &sagas::definition::name) == 0) continue;
        if (record.sagas.contains(saga.name)) used_by_app_.add(off, "runs of the saga '" + saga.name + "'");
        record.user_sagas.insert(saga.name);
      }
      for (const auto& view : own.views) {
        const auto name = view.rules->name();
        const bool is_shared =
            std::ranges::any_of(off.views, [&](const domain_view& other) { return other.rules->name() == name; });
        if (is_shared && record.user_read_models.insert(name).second) planned_.foreign_read_models.insert(name);
      }
    }
  }

  result<void> report_conflicts() const {
    const std::string has = is_partial_ ? "the cluster may have " : "the data directory has ";
    if (!used_by_user_.data.empty())
      return failure(error_kind::conflict, "app_data_conflict",
                     has + join(used_by_user_.data, ", ") +
                         ", and an application has the same name. Set [node] apps to a list without " +
                         join(used_by_user_.apps, " and ") + "; the last start had " + to_toml_list(were_on_),
                     "[node] apps");
    if (used_by_app_.data.empty()) return {};
    return failure(error_kind::conflict, "app_data_conflict",
                   has + join(used_by_app_.data, ", ") + " of the application " + join(used_by_app_.apps, " or ") +
                       ", which are kept while it is off. Give yours another name, or use a new data directory",
                   "[node] apps");
  }

  const std::vector<domain>& hosted_;
  const app_choice& choice_;
  const rpc::received_contracts* const stored_;
  const log_scanner& scan_;
  const bool is_partial_;
  const app_names were_on_;
  app_switch planned_;
  std::optional<log_contents> contents_;
  name_conflicts used_by_user_, used_by_app_;
};

}  // namespace

result<app_switch> plan_app_switch(const std::string& data_dir, const std::vector<domain>& hosted,
                                   const log_scanner& scan, bool is_partial) {
  const auto& choice = app_choice_of(hosted);
  BV_ASSIGN(const auto before, read_app_record(data_dir));
  const app_record by_default{.on = {choice.by_default.begin(), choice.by_default.end()}};
  const auto stored = read_stored_contracts(data_dir);
  const bool omits_types = stored && !omitted_types(hosted, stored->get()).empty();
  if (!before && !choice.is_explicit && !omits_types) return app_switch{by_default};
  if (!stored) return failure(stored.error());
  BV_ASSIGN(auto planned, switch_planner(hosted, stored->get(), scan, is_partial, before.value_or(by_default)).plan());
  if (!before && choice.by_default.empty()) planned.foreign_read_models.clear();  // no application has made a table
  planned.writes_record = planned.record != before;
  return planned;
}

result<void> apply_app_switch(const app_switch& planned, const std::string& data_dir, storage::store& store) {
  for (const auto& name : planned.foreign_read_models) BV_TRY(runtime::drop_read_model(*store.tables, name));
  if (!planned.foreign_read_models.empty()) BV_TRY(store.derived->flush());
  if (planned.writes_record) BV_TRY(write_app_record(data_dir, planned.record));
  return forget_contracts(data_dir, planned.unused_contracts);
}

}  // namespace bv::tools
