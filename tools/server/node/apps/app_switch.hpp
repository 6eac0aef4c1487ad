// Checks a change of `[node] apps` against a data directory.
//
// The log does not say whether an entity `order` is an application's or a user's. So the first start without an
// application reads the whole log, and records which of its names have data. Those stay reserved. The stored contracts
// of the others are removed, which frees their names. Later starts only read the record.
#pragma once

#include "sagas/engine/domain.hpp"
#include "storage/scan/scan_log.hpp"
#include "tools/server/node/data_folder/app_record.hpp"

namespace bv::tools {

/// What a start must change in the data directory.
struct app_switch {
  app_record record;
  bool writes_record = false;
  app_record::names unused_contracts = {};     ///< stored without entities, under a name that changes its owner
  app_record::names foreign_read_models = {};  ///< whose table was made by the previous owner of the name
};

using log_scanner = std::function<result<void>(const storage::record_visitor&)>;

/// `is_partial`: `scan` lacks some shards, so every name that may have had data counts as used.
/// Changes nothing. Errors: `app_has_unfinished_sagas`, `app_data_conflict`, `app_record_corrupt`,
/// `contracts_corrupt`, and those of `scan`.
result<app_switch> plan_app_switch(const std::string& data_dir, const std::vector<domain>& hosted,
                                   const log_scanner& scan, bool is_partial = false);

/// Before any read model is opened. After a crash, the next start plans what is left.
result<void> apply_app_switch(const app_switch& planned, const std::string& data_dir, storage::store& store);

}  // namespace bv::tools
