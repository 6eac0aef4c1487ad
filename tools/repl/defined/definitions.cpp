#include "tools/repl/defined/definitions.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "protocols/schema/evolution/compatibility.hpp"
#include "tools/repl/defined/declaration.hpp"
#include "tools/repl/defined/lua_aggregate.hpp"

namespace bv::repl {
namespace {

namespace fs = std::filesystem;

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
  {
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

}  // namespace

result<definitions> definitions::open(const std::string& data_dir) {
  definitions made((fs::path(data_dir) / "aggregates").string());
  std::error_code none;  // no folder: no definitions
  for (fs::directory_iterator at(made.folder_, none), end; !none && at != end; at.increment(none)) {
    if (at->path().extension() != ".capnp") continue;
    BV_ASSIGN(auto contract, read_text(at->path()));
    BV_ASSIGN(auto rules, read_text(fs::path(at->path()).replace_extension(".lua")));
    const auto name = at->path().stem().string();
    BV_ASSIGN(auto set, read_contract(name, contract));
    BV_ASSIGN(auto read, read_one(name, std::move(set)));
    made.all_.emplace(name, definition{std::move(contract), std::move(rules), std::move(read)});
  }
  return made;
}

result<void> definitions::define(const actor_definition& what) {
  const auto* known = find(what.name);
  schema::contract_set before;
  if (known) {
    BV_ASSIGN(before, read_contract(what.name, known->contract_text));
  }
  definition made{{}, what.rules, nullptr};
  BV_ASSIGN(made.contract_text, contract_text(what.name, what.declaration, known ? known->contract.get() : nullptr));
  BV_ASSIGN(auto now, read_contract(what.name, made.contract_text));
  if (const auto broken = schema::breaches(before, now); !broken.empty())
    return failure(error_kind::conflict, "schema_incompatible",
                   "what is stored could not be read any more: " + schema::describe(broken), what.name);
  BV_ASSIGN(made.contract, read_one(what.name, std::move(now)));
  BV_TRY(make_lua_aggregate(made.contract, made.rules));

  std::error_code wrong;
  fs::create_directories(folder_, wrong);
  if (wrong) return failure(error_kind::unavailable, "definition_unwritable", wrong.message(), folder_);
  BV_TRY(write_text(fs::path(folder_) / (what.name + ".lua"), made.rules));
  BV_TRY(write_text(fs::path(folder_) / (what.name + ".capnp"), made.contract_text));
  if (known) earlier_.push_back(known->contract);
  all_.insert_or_assign(what.name, std::move(made));
  return {};
}

const definitions::definition* definitions::find(std::string_view name) const {
  const auto found = all_.find(name);
  return found == all_.end() ? nullptr : &found->second;
}

result<std::vector<std::unique_ptr<runtime::aggregate_type>>> definitions::make() const {
  std::vector<std::unique_ptr<runtime::aggregate_type>> made;
  for (const auto& [name, of] : all_) {
    BV_ASSIGN(auto one, make_lua_aggregate(of.contract, of.rules));
    made.push_back(std::move(one));
  }
  return made;
}

}  // namespace bv::repl
