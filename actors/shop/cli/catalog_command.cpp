#include <bitvelocity/command.hpp>
#include <memory>

#include "actors/shop/cli/catalog_commands.hpp"
#include "actors/shop/cli/subcommands.hpp"

namespace bv::tools {
namespace {

void add_import(CLI::App& catalog, subcommand_registry& registry) {
  const auto asked = std::make_shared<catalog_import_options>();
  auto* made = registry.add_client(
      catalog, "import",
      "Create and update products from a CSV or NDJSON file, or a Shopify or WooCommerce export. "
      "Exit code 1 if lines are invalid",
      [asked](rpc::node_client& node, const client_manner& how) { return run_catalog_import(node, *asked, how); });
  made->add_option("file", asked->file, "The file to import")->required();
  made->add_flag("--dry-run", asked->dry_run, "List what is wrong, and change nothing");
  made->add_flag("--stock", asked->stock, "Set the available units of existing products, and change nothing else");
  made->add_flag("--fetch-pictures", asked->fetch_pictures,
                 "Download the pictures that a Shopify or WooCommerce export links to");
  made->add_option("--locale", asked->locale, "Locale for numbers, dates and encoding, such as de, ja or en-US");
  made->add_option("--encoding", asked->encoding,
                   "The file's encoding, such as windows-1250, if the file and locale do not determine it");
  made->add_option("--currency", asked->currency, "Currency for lines that specify none, such as EUR");
  made->add_option("--time-zone", asked->time_zone, "Time zone of dates, such as Europe/Berlin");
  made->add_option("--column", asked->columns,
                   "Map a heading to a column, as in Artikelnummer=sku; Notiz= ignores it; repeatable")
      ->allow_extra_args(false);
}

void add_export(CLI::App& catalog, subcommand_registry& registry) {
  const auto asked = std::make_shared<catalog_export_options>();
  auto* made = registry.add_client(
      catalog, "export", "Print all products in the import format",
      [asked](rpc::node_client& node, const client_manner& how) { return run_catalog_export(node, *asked, how); });
  made->add_option("--format", asked->format, "The output format")
      ->check(CLI::IsMember({"csv", "ndjson"}))
      ->capture_default_str();
  made->add_option("--locale", asked->locale,
                   "Locale of the target spreadsheet: de gives semicolons and decimal commas");
}

void add_picture(CLI::App& catalog, subcommand_registry& registry) {
  const auto asked = std::make_shared<catalog_picture_options>();
  auto* made = registry.add_client(
      catalog, "picture", "Upload a picture; full-size camera images are accepted",
      [asked](rpc::node_client& node, const client_manner& how) { return run_catalog_picture(node, *asked, how); });
  made->add_option("id", asked->id, "The picture ID that products refer to, such as teapot-front")->required();
  made->add_option("file", asked->file, "JPEG, PNG or WebP")->required();
  made->add_option("--text", asked->text, "Alternative text for screen readers");
}

}  // namespace

void add_catalog_commands(subcommand_registry& registry) {
  auto* catalog =
      registry.root().add_subcommand("catalog", "Import and export the shop's products, and upload their pictures");
  catalog->require_subcommand(1);
  add_import(*catalog, registry);
  add_export(*catalog, registry);
  add_picture(*catalog, registry);
}

}  // namespace bv::tools
