#include "storage/offline/inspect_directory.hpp"

#include "storage/rocks/files/directory_check.hpp"
#include "storage/rocks/files/wal.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {
namespace {

/// Other errors may be a torn write or a damaged batch, which a start can repair.
bool names_lost_table(const error& problem) {
  // For a missing table, RocksDB reports the name that it tried last, which is LevelDB's.
  const auto mentions = [&](const char* text) { return problem.message.find(text) != std::string::npos; };
  return problem.code == "journal_corrupt" && !problem.context.starts_with("shard") &&
         (problem.context.ends_with(".blob") || mentions(".sst") || mentions(".ldb"));
}

result<directory_facts> read_all_facts(const store_options& options) {
  BV_ASSIGN(auto survey, survey_directory(options));
  auto& facts = survey.facts;
  const auto folder = options.folder + "/log";
  if (facts.loss || !may_exist(folder + "/CURRENT")) return facts;
  if (const auto intact = check_wal(folder, {nullptr, options.cipher}, survey.required.files);
      !intact && intact.error().code == "journal_corrupt")
    facts.loss = intact.error();
  else if (const auto log = log_db::open_in_use(options))
    facts.log_is_replicated = facts.log_is_replicated || (*log)->has_votes().value_or(false);
  else if (names_lost_table(log.error()))
    facts.loss = log.error();
  return facts;
}

}  // namespace

result<void> inspect_directory(const store_options& options) {
  BV_ASSIGN(auto facts, read_all_facts(options));
  if (facts.loss) {  // a running node may have replaced that file meanwhile
    BV_ASSIGN(const auto again, read_all_facts(options));
    if (!again.loss || again.loss->context != facts.loss->context) facts.loss.reset();
  }
  return check_opening(facts, options.opener.value_or(directory_opener{}));
}

}  // namespace bv::storage
