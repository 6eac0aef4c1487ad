#include "tools/server/lua/defined/definitions.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fstream>
#include <functional>
#include <iterator>
#include <set>

#include "base/schema/contract_builder.hpp"
#include "base/schema/evolution/compatibility.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "sagas/engine/schedules/schedules.hpp"
#include "sim/plan/playbook.hpp"
#include "tools/server/lua/defined/declaration.hpp"
#include "tools/server/lua/defined/lua_aggregate.hpp"
#include "tools/server/lua/defined/lua_invariant.hpp"
#include "tools/server/lua/defined/lua_view.hpp"
#include "tools/server/lua/defined/sagas/lua_saga.hpp"
#include "tools/server/lua/defined/sagas/lua_schedule.hpp"
#include "tools/server/lua/defined/source_hints.hpp"

namespace bv::repl {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

result<std::string> read_text(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  if (!file) return failure(error_kind::internal, "definition_unreadable", "can't be read", path.string());
  return text;
}

/// Under its name only when it is whole.
result<void> write_text(const fs::path& path, const std::string& text) {
  const auto draft = path.string() + ".new";
  std::error_code wrong;
  fs::create_directories(path.parent_path(), wrong);
  if (!wrong) {
    std::ofstream file(draft, std::ios::binary | std::ios::trunc);
    file << text;
    if (!file.flush()) wrong = std::make_error_code(std::errc::io_error);
  }
  if (!wrong) fs::rename(draft, path, wrong);
  if (wrong) return failure(error_kind::unavailable, "definition_unwritable", wrong.message(), path.string());
  return {};
}

result<std::shared_ptr<const schema::aggregate_contract>> read_one(const std::string& name, schema::contract_set from) {
  const auto found = from.aggregates.find(name);
  if (found == from.aggregates.end())
    return failure(error_kind::invalid, "schema_invalid", "the contract is not that of " + name);
  return std::make_shared<const schema::aggregate_contract>(std::move(found->second));
}

/// None if there is no such folder.
std::vector<fs::path> files_in(const fs::path& folder, std::string_view extension) {
  std::vector<fs::path> found;
  std::error_code none;
  for (fs::directory_iterator at(folder, none), end; !none && at != end; at.increment(none))
    if (at->path().extension() == extension) found.push_back(at->path());
  return found;
}

std::string as_kept(const actor_definition& what) {
  json::array modules;
  for (const auto& [line, file] : what.rules.modules) modules.push_back(json::array{line, file});
  return json::serialize(json::object{{"name", what.name},
                                      {"declaration", what.declaration},
                                      {"rules", what.rules.text},
                                      {"file", what.rules.file},
                                      {"lines", json::array(what.rules.lines.begin(), what.rules.lines.end())},
                                      {"modules", modules}});
}

result<actor_definition> read_kept(const fs::path& path, definition_kind kind) {
  BV_ASSIGN(const auto text, read_text(path));
  try {
    // A script's texts are any bytes.
    const auto kept = json::parse(text, {}, {.max_depth = 64, .allow_invalid_utf8 = true}).as_object();
    actor_definition made{text_in(kept, "name"),
                          kept.at("declaration").as_object(),
                          {text_in(kept, "rules"), text_in(kept, "file")},
                          kind};
    for (const auto& line : kept.at("lines").as_array()) made.rules.lines.push_back(line.to_number<int>());
    if (const auto* modules = kept.if_contains("modules"))
      for (const auto& entry : modules->as_array())
        made.rules.modules.emplace(entry.at(0).to_number<std::size_t>(), std::string_view(entry.at(1).as_string()));
    return made;
  } catch (const std::exception& fault) {
    return failure(error_kind::internal, "definition_unreadable", fault.what(), path.string());
  }
}

/// For making a query only to ask it for its name.
class no_table final : public runtime::projection_view {
 public:
  result<std::optional<bytes>> get(bytes_view) const override { return std::nullopt; }
  result<void> scan(bytes_view, bytes_view, bool, const std::function<bool(bytes_view, bytes_view)>&) const override {
    return {};
  }
  runtime::projection_status status() const override { return {}; }
};

/// The names are the same already, and `now` is no deeper than its declaration.
result<void> keeps_kinds(const schema::struct_type& before, const schema::struct_type& now, const std::string& where) {
  for (const auto& old : before.fields()) {
    const auto* same = now.find(old.name);
    if (!same) continue;
    const auto name = schema::snake_case(old.name);
    if (same->of != old.of || same->element != old.element || same->instant != old.instant)
      return failure(error_kind::conflict, "schema_incompatible",
                     "`" + name + "` has changed its type. Keep the original type, and add a new field instead",
                     where + "." + name);
    if (old.structure) BV_TRY(keeps_kinds(*old.structure, *same->structure, where + "." + name));
  }
  return {};
}

tl::unexpected<error> programs_own(std::string_view what, const std::string& name, const domain* owner) {
  return failure(
      error_kind::conflict, "bad_declaration",
      "the program already has " + std::string(what) + " '" + name + "': choose another name" + how_to_free_name(owner),
      "name");
}

}  // namespace

void add_queries(call_targets& targets, const domain_view& view) {
  for (const auto& make : view.queries) {
    const std::shared_ptr<const runtime::query_handler> query = make(std::make_shared<const no_table>());
    targets.queries.emplace(query->contract().name(), query);
  }
}

void add_targets(call_targets& targets, const domain& part) {
  for (const auto& view : part.views) add_queries(targets, view);
  for (const auto& saga : part.definitions) targets.sagas.insert(saga.name);
}

result<definitions> definitions::open(const std::string& data_dir) {
  definitions made;
  made.folder_ = data_dir;
  made.numbers_ = numbering::by_history;
  for (const auto& path : files_in(made.folder_ / "aggregates", ".capnp")) {
    BV_ASSIGN(auto contract, read_text(path));
    BV_ASSIGN(auto rules, read_text(fs::path(path).replace_extension(".lua")));
    const auto name = path.stem().string();
    BV_ASSIGN(auto set, read_contract(name, contract));
    BV_ASSIGN(auto read, read_one(name, std::move(set)));
    made.aggregates_.emplace(name, definition{std::move(contract), {std::move(rules)}, std::move(read)});
  }
  for (const auto& path : files_in(made.folder_ / "views", ".json")) {
    BV_ASSIGN(const auto view, read_kept(path, definition_kind::view));
    made.views_.emplace(view.name, view);
  }
  for (const auto& path : files_in(made.folder_ / "sagas", ".json")) {
    BV_ASSIGN(const auto saga, read_kept(path, definition_kind::saga));
    BV_ASSIGN(const auto version, saga_version(saga.declaration));
    made.sagas_[saga.name].emplace(version, saga);
  }
  for (const auto& path : files_in(made.folder_ / "schedules", ".json")) {
    BV_ASSIGN(const auto schedule, read_kept(path, definition_kind::schedule));
    made.schedules_.emplace(schedule.name, schedule);
  }
  return made;
}

result<void> definitions::take(const actor_definition& what, const std::vector<domain>& compiled,
                               const schema::aggregate_contract* stored) {
  if (what.kind == definition_kind::aggregate) return take_aggregate(what, compiled, stored);
  if (what.kind == definition_kind::invariant) return take_invariant(what, compiled);
  if (what.kind == definition_kind::schedule) return take_schedule(what, compiled);
  return what.kind == definition_kind::view ? take_view(what, compiled) : take_saga(what, compiled);
}

result<void> definitions::take_aggregate(const actor_definition& what, const std::vector<domain>& compiled,
                                         const schema::aggregate_contract* stored) {
  for (const auto* one : contracts_of(compiled))
    if (one->name() == what.name) return programs_own("an aggregate", what.name, find_domain_of(compiled, what.name));
  const auto* known = find(what.name);
  schema::contract_set before;
  if (known) {
    BV_ASSIGN(before, read_contract(what.name, known->contract_text));
  }
  definition made{{}, what.rules, nullptr};
  BV_ASSIGN(made.contract_text,
            contract_text(what.name, what.declaration, known ? known->contract.get() : stored, numbers_));
  BV_ASSIGN(auto now, read_contract(what.name, made.contract_text));
  auto broken = schema::breaches(before, now);
  std::erase_if(broken, [](const schema::breach& one) { return one.concerns_access; });
  if (!broken.empty())
    return failure(error_kind::conflict, "schema_incompatible",
                   "stored data would become unreadable: " + schema::describe(broken), what.name);
  BV_ASSIGN(made.contract, read_one(what.name, std::move(now)));
  if (stored) {
    BV_TRY(keeps_kinds(stored->state(), made.contract->state(), "state"));
    BV_TRY(keeps_kinds(stored->command_root(), made.contract->command_root(), "commands"));
    BV_TRY(keeps_kinds(stored->event_root(), made.contract->event_root(), "events"));
  }
  BV_TRY(make_lua_aggregate(made.contract, made.rules));
  aggregates_.insert_or_assign(what.name, std::move(made));
  return {};
}

result<void> definitions::take_view(const actor_definition& what, const std::vector<domain>& compiled) {
  const auto table = std::make_shared<const no_table>();
  BV_ASSIGN(const auto made, make_lua_view(what, contracts(compiled)));
  std::set<std::string> asked;
  for (const auto& make : made.queries) asked.insert(make(table)->contract().name());
  std::vector<std::pair<domain_view, const domain*>> others;
  for (const auto& view : built_in_views()) others.emplace_back(view, nullptr);
  for (const auto& one : compiled)
    for (const auto& view : one.views) others.emplace_back(view, &one);
  for (const auto& [other, owner] : others) {
    if (other.rules->name() == what.name) return programs_own("a read model", what.name, owner);
    for (const auto& make : other.queries)
      if (const auto query = make(table); asked.contains(query->contract().name()))
        return programs_own("a query", query->contract().name(), owner);
  }
  for (const auto& [name, other] : views_) {
    BV_ASSIGN(const auto queries, table_in(other.declaration, "queries", "a view"));
    for (const auto& [key, query] : queries)
      if (name != what.name && asked.contains(type_name(key)))
        return bad_declaration("queries." + std::string(key), "the view " + name + " has a query of that name");
  }
  views_.insert_or_assign(what.name, what);
  return {};
}

result<void> definitions::take_saga(const actor_definition& what, const std::vector<domain>& compiled) {
  for (const auto& one : compiled)
    for (const auto& other : one.definitions)
      if (other.name == what.name) return programs_own("a saga", what.name, &one);
  BV_ASSIGN(const auto made, make_lua_saga(what, std::make_shared<const call_targets>(contracts(compiled))));
  sagas_[what.name].insert_or_assign(made.steps.version, what);
  return {};
}

result<void> definitions::take_schedule(const actor_definition& what, const std::vector<domain>& compiled) {
  BV_ASSIGN(const auto schedule, make_lua_schedule(what));
  std::vector<sagas::definition> versions;
  for (const auto& part : compiled) {
    if (std::ranges::count(part.schedules, what.name, &sagas::schedule::declaration::name) > 0)
      return programs_own("a schedule", what.name, &part);
    std::ranges::copy_if(part.definitions, std::back_inserter(versions),
                         [&](const sagas::definition& saga) { return saga.name == schedule.saga; });
  }
  if (const auto in_lua = sagas_.find(schedule.saga); in_lua != sagas_.end())
    for (const auto& [version, saga] : in_lua->second) {
      BV_ASSIGN(auto made, make_lua_saga(saga, std::make_shared<const call_targets>(contracts(compiled))));
      versions.push_back(std::move(made.steps));
    }
  const sagas::definitions known(std::move(versions));
  BV_TRY(sagas::schedule::check_declaration(schedule, std::bind_front(encode_run_input, std::cref(known))));
  schedules_.insert_or_assign(what.name, what);
  return {};
}

result<void> definitions::take_invariant(const actor_definition& what, const std::vector<domain>& compiled) {
  BV_ASSIGN(const auto hosted, with_aggregates(compiled));
  BV_TRY(make_lua_playbook({&what}, hosted));
  invariants_.insert_or_assign(what.name, what);
  return {};
}

result<std::vector<domain>> definitions::with_aggregates(std::vector<domain> compiled) const {
  auto& in_lua = compiled.emplace_back("lua");
  for (const auto& [name, of] : aggregates_) {
    BV_ASSIGN(auto one, make_lua_aggregate(of.contract, of.rules));
    in_lua.aggregates.push_back(std::move(one));
  }
  return compiled;
}

result<void> definitions::keep(const actor_definition& what) const {
  if (what.kind == definition_kind::invariant) return {};  // a node does not check it
  if (what.kind == definition_kind::view) return write_text(folder_ / "views" / (what.name + ".json"), as_kept(what));
  if (what.kind == definition_kind::schedule)
    return write_text(folder_ / "schedules" / (what.name + ".json"), as_kept(what));
  if (what.kind == definition_kind::saga) {
    BV_ASSIGN(const auto version, saga_version(what.declaration));
    return write_text(folder_ / "sagas" / (what.name + "." + std::to_string(version) + ".json"), as_kept(what));
  }
  const auto& taken = aggregates_.at(what.name);
  BV_TRY(write_text(folder_ / "aggregates" / (what.name + ".lua"), taken.rules.text));
  return write_text(folder_ / "aggregates" / (what.name + ".capnp"), taken.contract_text);
}

void definitions::log_to(const runtime::note_handler& log) {
  for (auto& aggregate : aggregates_) aggregate.second.rules.log = log;
  for (auto& view : views_) view.second.rules.log = log;
  for (auto& versions : sagas_)
    for (auto& saga : versions.second) saga.second.rules.log = log;
}

const definitions::definition* definitions::find(std::string_view name) const {
  const auto found = aggregates_.find(name);
  return found == aggregates_.end() ? nullptr : &found->second;
}

contracts_by_name definitions::contracts(const std::vector<domain>& compiled) const {
  contracts_by_name all;
  for (const auto* one : contracts_of(compiled)) all.emplace(one->name(), one);
  for (const auto& [name, one] : aggregates_) all.emplace(name, one.contract.get());
  return all;
}

result<std::vector<domain>> definitions::domains(const std::vector<domain>& compiled) const {
  std::vector<domain> all;
  if (aggregates_.empty() && views_.empty() && sagas_.empty() && invariants_.empty() && schedules_.empty()) return all;
  const auto known = contracts(compiled);
  BV_ASSIGN(const auto hosted, with_aggregates(compiled));
  auto shared = hosted.back();
  std::vector<const actor_definition*> invariants;
  for (const auto& [name, what] : invariants_) invariants.push_back(&what);
  BV_ASSIGN(const auto book, make_lua_playbook(invariants, hosted));
  shared.playbook = book;
  for (const auto& [name, aggregate] : aggregates_) add_source_hints(book->hints, aggregate.rules);
  for (const auto& [name, versions] : sagas_)
    for (const auto& [version, what] : versions)
      if (const auto* dormant = what.declaration.if_contains("dormant"); !dormant || *dormant != true)
        add_source_hints(book->hints, what.rules, name);
  for (const auto& type : shared.aggregates) drop_member_names(book->hints, type->contract());
  for (const auto& [name, what] : views_) {
    BV_ASSIGN(auto one, make_lua_view(what, known));
    shared.views.push_back(std::move(one));
  }
  for (const auto& [name, what] : schedules_) {
    BV_ASSIGN(shared.schedules.emplace_back(), make_lua_schedule(what));
  }
  all.push_back(std::move(shared));
  if (sagas_.empty()) return all;
  const auto targets = std::make_shared<call_targets>(known);
  for (const auto& view : built_in_views()) add_queries(*targets, view);
  for (const auto& part : compiled) add_targets(*targets, part);
  add_targets(*targets, all.front());
  for (const auto& saga : sagas_) targets->sagas.insert(saga.first);
  for (const auto& [name, versions] : sagas_) {
    auto& own = all.emplace_back(std::string(saga_domain_prefix) + name);
    for (const auto& [version, what] : versions) {
      BV_ASSIGN(auto one, make_lua_saga(what, targets));
      own.definitions.push_back(std::move(one.steps));
      if (own.definitions.back().dormant) continue;
      own.reactions = std::move(one.starts);  // new runs are of the newest
      own.replays_history = one.replays_history;
    }
  }
  return all;
}

std::set<std::string> callable_names(const std::vector<domain>& domains) {
  call_targets targets(contracts_by_name{});
  std::set<std::string> names;
  for (const auto& part : domains) {
    add_targets(targets, part);
    for (const auto& type : part.aggregates) names.insert(type->contract().name());
  }
  names.insert(targets.sagas.begin(), targets.sagas.end());
  for (const auto& [name, query] : targets.queries) names.insert(schema::snake_case(name));
  return names;
}

}  // namespace bv::repl
