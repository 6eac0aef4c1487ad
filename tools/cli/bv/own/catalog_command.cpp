#include "tools/cli/bv/own/catalog_command.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/catalog_commands.hpp"

namespace bv::tools {
namespace {

void add_import(CLI::App& catalog, invocation& call) {
  const auto asked = std::make_shared<catalog_import_options>();
  auto* made = add_client(
      catalog, "import", "Create and change products by a CSV or NDJSON file. Exit code 1 if lines are faulty", call,
      [asked](rpc::node_client& node, const client_manner& how) { return run_catalog_import(node, *asked, how); });
  made->add_option("file", asked->file, "As the spreadsheet has saved it")->required();
  made->add_flag("--dry-run", asked->dry_run, "List what is wrong, and change nothing");
  made->add_option("--locale", asked->locale,
                   "Of the spreadsheet, as de, ja or en-US: for numbers, dates and encoding");
  made->add_option("--encoding", asked->encoding, "If neither the file nor the locale says it, as windows-1250");
  made->add_option("--currency", asked->currency, "Of prices in lines that name none, as EUR");
  made->add_option("--time-zone", asked->time_zone, "Of dates, as Europe/Berlin");
  made->add_option("--column", asked->columns,
                   "What a heading stands for, as Artikelnummer=sku; Notiz= passes it over; as often as needed")
      ->allow_extra_args(false);
}

void add_export(CLI::App& catalog, invocation& call) {
  const auto asked = std::make_shared<catalog_export_options>();
  auto* made = add_client(
      catalog, "export", "Print all products, as an import takes them", call,
      [asked](rpc::node_client& node, const client_manner& how) { return run_catalog_export(node, *asked, how); });
  made->add_option("--format", asked->format, "Of the file")
      ->check(CLI::IsMember({"csv", "ndjson"}))
      ->capture_default_str();
  made->add_option("--locale", asked->locale,
                   "Of the spreadsheet that is to open it: de gives semicolons and decimal commas");
}

void add_picture(CLI::App& catalog, invocation& call) {
  const auto asked = std::make_shared<catalog_picture_options>();
  auto* made = add_client(
      catalog, "picture", "Upload a picture, also one as large as a camera makes them", call,
      [asked](rpc::node_client& node, const client_manner& how) { return run_catalog_picture(node, *asked, how); });
  made->add_option("id", asked->id, "By which products name it, as teapot-front")->required();
  made->add_option("file", asked->file, "JPEG, PNG or WebP")->required();
  made->add_option("--text", asked->text, "What it shows, for who can't see it");
}

}  // namespace

void add_catalog_commands(CLI::App& app, invocation& call) {
  auto* catalog = app.add_subcommand("catalog", "Import and export the shop's products, and upload their pictures");
  catalog->require_subcommand(1);
  add_import(*catalog, call);
  add_export(*catalog, call);
  add_picture(*catalog, call);
}

}  // namespace bv::tools
