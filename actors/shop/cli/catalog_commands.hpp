#pragma once

#include <bitvelocity/command.hpp>
#include <string>
#include <vector>

namespace bv::tools {

struct catalog_import_options {
  std::string file;
  bool dry_run = false;
  std::string locale, encoding, currency, time_zone;  ///< empty: not said
  std::vector<std::string> columns;                   ///< HEADING=COLUMN
  bool stock = false;
  bool fetch_pictures = false;
};

/// `bv catalog import`: sends the file, waits until its products are entered, and lists its adjustments and faulty
/// lines. The same file with the same options goes on where an import of it was interrupted. Errors: `lines_faulty`,
/// `download_failed`.
result<void> run_catalog_import(rpc::node_client& node, const catalog_import_options& what, const client_manner& how);

struct catalog_export_options {
  std::string format = "csv";  ///< or ndjson
  std::string locale;
};

/// `bv catalog export`: all products, as an import takes them.
result<void> run_catalog_export(rpc::node_client& node, const catalog_export_options& what, const client_manner& how);

struct catalog_picture_options {
  std::string id, file, text;
};

/// `bv catalog picture`: uploads a picture, which is shrunk here if it is large.
result<void> run_catalog_picture(rpc::node_client& node, const catalog_picture_options& what, const client_manner& how);

}  // namespace bv::tools
