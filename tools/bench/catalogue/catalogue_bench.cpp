// A large catalogue: how long its import takes, and a search with facets in it.
#include "tools/bench/catalogue/catalogue_bench.hpp"

#include "actors/shop/catalogue/catalogue.hpp"
#include "actors/shop/catalogue/sheets/reader.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rpc/waiting.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/catalogue/goods.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {
namespace {

namespace product_import = catalogue::product_import;

constexpr double import_seconds_max = 900;
constexpr std::chrono::milliseconds between_chunks{5};

std::uint64_t families_of(const bench_options& options) {
  return (options.scale / 10 + goods::variants_of_family - 1) / goods::variants_of_family;
}
std::uint64_t products_of(const bench_options& options) {
  return std::max<std::uint64_t>(1, families_of(options)) * goods::variants_of_family;
}

product_import::begin settings_for(const std::string& csv) {
  return {.size_bytes = csv.size(), .locale = "de", .currency = "EUR"};
}

/// Until stock is on the shelves and all read models show the products.
result<void> import_into(shop& store, const std::string& csv) {
  const auto ask = [&](const product_import::command& command) {
    return rpc::answer_to<runtime::receipt>([&](auto answer) {
      store.entities().ask(request<product_import::contract>("product_import", "bench", command), std::move(answer));
    });
  };
  BV_TRY(ask(settings_for(csv)));
  const auto deadline = wall_seconds() + import_seconds_max;
  for (std::size_t sent = 0; wall_seconds() < deadline;) {
    if (sent == csv.size()) {
      BV_ASSIGN(const auto now, store.look<product_import::contract>("product_import", "bench"));
      if (now.status == product_import::status::done) return store.wait_until_level();
    } else {
      const auto chunk = catalogue::sheets::next_chunk(bytes_view(csv).substr(sent));
      const auto told = ask(product_import::append{sent, bytes(chunk)});
      if (!told && told.error().code != "import_busy") return failure(told.error());
      if (told) sent += chunk.size();
      if (told) continue;
    }
    let_pass(between_chunks);
  }
  return check_failed("the import does not end");
}

/// The same products, each by a command of its own: no file, no judging, no sagas.
result<double> seconds_by_commands(const std::string& folder, const std::string& csv) {
  product_import::place at;
  BV_ASSIGN(const auto lines, catalogue::sheets::read_chunk(at, csv, true, settings_for(csv)));
  BV_ASSIGN(const auto store, shop::open(quiet_config(folder)));
  const auto began = wall_seconds();
  BV_TRY(send_all(store->entities(), filling_in_flight, lines.size(), [&](std::uint64_t i) {
    const auto& one = lines[i].row.entry;
    return request<commerce::product::contract>(
        "product", one.sku,
        commerce::product::create{one.sku, *one.name, *one.description, *one.category, *one.price, one.initial_stock,
                                  one.details});
  }));
  BV_TRY(store->wait_until_level());
  return wall_seconds() - began;
}

result<void> check_goods(shop& store, std::uint64_t products) {
  const auto search = catalogue::make_search_catalogue(store.node().projection_of(catalogue::listings_name));
  BV_ASSIGN(const auto answer,
            search->answer(encode(catalogue::browse::search_catalogue{}), {}, entity_key::default_tenant));
  catalogue::browse::search_page page;
  BV_TRY(decode(answer, page));
  BV_ASSIGN(const auto imported, store.look<product_import::contract>("product_import", "bench"));
  BV_ASSIGN(const auto last,
            store.look<commerce::inventory::contract>("inventory", "G-" + std::to_string(products - 1)));
  if (imported.counts.created == products && page.total * goods::variants_of_family == products && last.available > 0)
    return {};
  return check_failed(std::to_string(imported.counts.created) + " of " + std::to_string(products) +
                      " products were created, and " + std::to_string(page.total) + " families are found");
}

constexpr const char* goods_checked = "every product was created, every family is found";

}  // namespace

result<bench_result> run_catalogue_import(const bench_options& options) {
  const auto csv = goods::as_csv(products_of(options), options.seed);
  BV_ASSIGN(const auto reference, seconds_by_commands(options.folder + "/reference", csv));
  BV_ASSIGN(const auto store, shop::open(quiet_config(options.folder + "/node")));
  const auto began = wall_seconds();
  BV_TRY(import_into(*store, csv));
  const auto seconds = wall_seconds() - began;
  BV_TRY(check_goods(*store, products_of(options)));
  return bench_result{.name = "catalogue-import",
                      .value = seconds,
                      .unit = "s",
                      .reference = "the same products, each by a command of its own",
                      .reference_value = reference,
                      .ratio = seconds / reference,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {goods_checked}};
}

result<bench_result> run_catalogue_search(const bench_options& options) {
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  BV_ASSIGN(const auto store, shop::open(config));
  BV_TRY(import_into(*store, goods::as_csv(products_of(options), options.seed)));
  BV_TRY(check_goods(*store, products_of(options)));
  BV_TRY(ask_once(store->http_port(), http_request("GET /api/catalog/search", "shopper")));  // the index is loaded

  BV_ASSIGN(const auto listed,
            run_http_load({store->http_port()}, 1, options.seconds / 4, [](std::uint32_t, std::uint64_t nth) {
              return http_request("GET /api/catalog/products?category=Aisle" + std::to_string(nth % 10), "shopper");
            }));
  BV_ASSIGN(const auto searched,
            run_http_load({store->http_port()}, 1, options.seconds, [&](std::uint32_t, std::uint64_t nth) {
              return http_request("GET /api/catalog/search?" + goods::search(nth, options.seed), "shopper");
            }));
  if (listed.failed + searched.failed > 0) return check_failed("not every search was answered");
  bench_result found{.name = "catalogue-search",
                     .durability = "fsync",
                     .seed = options.seed,
                     .checks = {goods_checked, "every search was answered"}};
  fill_in(found, searched, 1);
  found.value = searched.p99_ms;
  found.unit = "ms";
  found.reference = "p99 of a category's first page, without facets";
  found.reference_value = listed.p99_ms;
  found.ratio = searched.p99_ms / listed.p99_ms;
  return found;
}

}  // namespace bv::bench
