#pragma once

#include <cstdint>
#include <string>

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

struct backup_command_options {
  node_place node;
  std::string to;            ///< a folder, empty or new, an archive folder, or the node's `[backup] url`
  std::int64_t rate_mb = 0;  ///< 10^6 bytes a second; 0: as fast as the disk
  bool is_incremental = false;
  bool as_is = false;  ///< of a cluster: without asking the others
  bool json = false;
};

struct restore_command_options {
  domain_list hosted;  ///< by the program that is to read it
  node_place node;     ///< its config says how to reach S3
  std::string from, data_dir;
  std::string through;      ///< a cursor of the event log; empty: all
  std::string until;        ///< RFC 3339; empty: all
  std::string part;         ///< `K/N`; empty: all shards
  std::string work_dir;     ///< for downloads and copies of the backup; empty: beside the data directory
  bool consistent = false;  ///< restore the latest consistent cut of an inconsistent backup
  bool as_is = false;       ///< restore everything, consistent or not
  bool is_drill = false;
  bool verify_only = false;         ///< write nothing: then no data_dir is needed
  std::string encryption_key_file;  ///< of an encrypted backup
  bool json = false;
};

struct verify_command_options {
  domain_list hosted;  ///< by the program that is to read it
  node_place node;     ///< its config says how to reach S3
  std::string from;
  std::string encryption_key_file;  ///< of an encrypted backup
  bool json = false;
};

/// `bv admin backup`, `restore`, `verify`. All return the exit
/// code: 0 done, 1 it could not be done, 2 it was asked wrongly.
int run_backup_command(const backup_command_options& options);
int run_restore_command(const restore_command_options& options);
int run_verify_command(const verify_command_options& options);

}  // namespace bv::tools
