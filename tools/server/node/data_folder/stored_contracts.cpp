#include "tools/server/node/data_folder/stored_contracts.hpp"

#include <capnp/serialize.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>

#include "base/schema/cluster/meanings.hpp"
#include "protocols/cluster/certificates/whole_file.hpp"
#include "protocols/rpc/contract_nodes.hpp"
#include "runtime/cluster/members.hpp"
#include "sagas/engine/domain.hpp"
#include "tools/server/node/config/program.hpp"
#include "tools/server/node/data_folder/app_record.hpp"

namespace bv::tools {
namespace {

constexpr std::uint64_t words_max = 1 << 24;  // far above all contracts of a program; for a file that is none

std::string path_in(const std::string& folder) { return (std::filesystem::path(folder) / contracts_file).string(); }

std::string packed(const std::vector<const schema::aggregate_contract*>& contracts) {
  capnp::MallocMessageBuilder message;
  rpc::write(contracts, {}, message.initRoot<rpc::wire::Contracts>());
  const auto words = capnp::messageToFlatArray(message);
  const auto bytes = words.asBytes();
  return {reinterpret_cast<const char*>(bytes.begin()), bytes.size()};
}

/// Null for an empty text: the folder is new, or older than this file.
result<std::unique_ptr<rpc::received_contracts>> unpacked(const std::string& text, const std::string& path) {
  if (text.empty()) return nullptr;
  const auto corrupt = [&](std::string_view why) {
    return failure(error_kind::internal, "contracts_corrupt",
                   "the stored contracts file can't be read (" + std::string(why) +
                       "); if this program wrote the directory, remove the file",
                   path);
  };
  if (text.size() % sizeof(capnp::word) != 0) return corrupt("it is truncated");
  auto words = kj::heapArray<capnp::word>(text.size() / sizeof(capnp::word));
  std::ranges::copy(text, reinterpret_cast<char*>(words.begin()));
  try {
    capnp::FlatArrayMessageReader message(words, {.traversalLimitInWords = words_max});
    return std::make_unique<rpc::received_contracts>(message.getRoot<rpc::wire::Contracts>());
  } catch (const kj::Exception& fault) {
    return corrupt(fault.getDescription().cStr());
  }
}

result<void> refuse_if_misread(const schema::told::meanings& before, const schema::told::meanings& now,
                               const std::string& folder) {
  const auto change = schema::compare(before, now);
  if (change.keeps_all()) return {};
  auto lost = change.misread;
  lost.insert(lost.end(), change.gone.begin(), change.gone.end());
  return failure(error_kind::conflict, "contract_changed",
                 "this program would misread the stored data: " + schema::in_a_line(lost) +
                     ". Keep the numbers and types of existing contract members and append new ones, or use the "
                     "program that wrote the directory",
                 folder);
}

}  // namespace

std::string contracts_text(const std::string& folder, const char* name) {
  std::ifstream file(std::filesystem::path(folder) / name, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return std::move(text).str();
}

std::vector<const schema::aggregate_contract*> own_contracts(const std::vector<domain>& hosted) {
  auto all = contracts_of(hosted);
  all.push_back(&runtime::members::contract::reflection());
  return all;
}

std::vector<const schema::aggregate_contract*> own_contracts(const std::vector<domain>& hosted,
                                                             const std::string& folder) {
  auto all = own_contracts(hosted);
  const auto record = read_app_record(folder).value_or(std::nullopt);
  if (!record) return all;
  std::erase_if(all, [&](const auto* contract) {
    const auto* const owner = find_domain_of(hosted, contract->name());
    return owner && !is_hosted(owner->apps, {record->on.begin(), record->on.end()}) &&
           !record->types.contains(contract->name());
  });
  return all;
}

result<std::optional<schema::told::meanings>> stored_meanings(const std::string& folder) {
  return meanings_in_text(contracts_text(folder), path_in(folder));
}

result<std::optional<schema::told::meanings>> meanings_in_text(const std::string& text, const std::string& path) {
  BV_ASSIGN(const auto before, unpacked(text, path));
  if (!before) return std::nullopt;
  return schema::meanings_of(before->aggregates());
}

result<std::unique_ptr<rpc::received_contracts>> read_stored_contracts(const std::string& folder) {
  return unpacked(contracts_text(folder), path_in(folder));
}

result<void> forget_contracts(const std::string& data_dir, const std::set<std::string>& types) {
  if (types.empty()) return {};
  BV_ASSIGN(const auto stored, read_stored_contracts(data_dir));
  BV_ASSERT(stored != nullptr, "only stored contracts are forgotten");
  auto kept = stored->aggregates();
  std::erase_if(kept, [&](const auto* contract) { return types.contains(contract->name()); });
  return cluster::write_whole_file(path_in(data_dir), packed(kept), 0644, cluster::existing::replace);
}

result<void> check_contracts(const std::string& folder, const std::vector<const schema::aggregate_contract*>& now) {
  BV_ASSIGN(const auto before, stored_meanings(folder));
  return before ? refuse_if_misread(*before, schema::meanings_of(now), folder) : result<void>{};
}

result<void> keep_contracts(const std::string& data_dir, const std::vector<const schema::aggregate_contract*>& now,
                            bool has_log) {
  BV_TRY(check_aggregate_names(now));
  const auto kept = contracts_text(data_dir);
  BV_ASSIGN(const auto before, unpacked(has_log ? kept : std::string(), path_in(data_dir)));
  auto all = now;
  if (before) {
    BV_TRY(refuse_if_misread(schema::meanings_of(before->aggregates()), schema::meanings_of(now), data_dir));
    for (const auto* old : before->aggregates())
      if (std::ranges::find(now, old->name(), [](const auto* one) { return std::string_view(one->name()); }) ==
          now.end())
        all.push_back(old);
  }
  const auto text = packed(all);
  return text == kept ? result<void>{}
                      : cluster::write_whole_file(path_in(data_dir), text, 0644, cluster::existing::replace);
}

}  // namespace bv::tools
