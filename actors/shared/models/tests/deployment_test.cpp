#include "actors/shared/models/views/deployment.hpp"

#include <doctest/doctest.h>

#include <bitvelocity/memory_view.hpp>

#include "actors/shared/models/contracts/bv_models.hpp"
#include "runtime/read_models/served_facts.hpp"

namespace bv::models {
namespace {

/// The read model as a decision sees it, with a node's cache.
struct deployed_models final : runtime::facts {
  memory_view read_model{deployment_view()};
  runtime::settings no_settings;
  runtime::served_facts node{no_settings};
  mutable int definitions_read = 0;

  std::optional<bytes> find(std::string_view, std::string_view key) const override {
    constexpr std::string_view tenant = "default/";
    if (!key.starts_with(tenant)) return std::nullopt;
    key.remove_prefix(tenant.size());
    if (key.starts_with("s/")) return encoded<bv_models::deployment_row>(key);
    ++definitions_read;
    return encoded<definition>(key);
  }
  std::shared_ptr<const void> find_cached(std::string_view key) const override { return node.find_cached(key); }
  void cache(std::string_view key, const std::shared_ptr<const void>& value) const override { node.cache(key, value); }

  template <class Row>
  std::optional<bytes> encoded(std::string_view key) const {
    const auto row = read_model.contents().find<Row>(key).value();
    return row ? std::optional<bytes>(encode(*row)) : std::nullopt;
  }
  void apply(const model::event& evt) { REQUIRE(read_model.apply<model::contract>("checkout", evt).has_value()); }
  /// The version's only feature and its digest are "vN".
  void add(std::uint32_t number, std::uint32_t dropped = 0) {
    const auto name = "v" + std::to_string(number);
    apply(model::version_added{{number, name}, {{name}, 0, {1.0}, {0.0}, {}}, dropped});
  }
  [[nodiscard]] std::string in_use(std::string_view tenant = "default") const {
    const auto found = find_deployment(*this, tenant, "checkout");
    const auto text = [](const deployed_version& used) {
      return used ? std::to_string(used.number) + used.model->features().front() : std::string("none");
    };
    return text(found.current) + " " + text(found.shadow);
  }
};

}  // namespace

TEST_CASE("deployment: decisions follow promotions and rollbacks, and read each definition once") {
  deployed_models facts;
  CHECK_FALSE(find_deployment(facts, "default", "checkout").model_exists);
  facts.add(1);
  facts.add(2);
  CHECK(find_deployment(facts, "default", "checkout").model_exists);
  CHECK(facts.in_use() == "none none");
  facts.apply(model::shadow_changed{2, "v2"});
  CHECK(facts.in_use() == "none 2v2");
  facts.apply(model::promoted{1, "v1"});
  CHECK(facts.in_use() == "1v1 2v2");
  CHECK(facts.in_use("acme") == "none none");
  facts.apply(model::shadow_changed{0, ""});
  facts.apply(model::promoted{2, "v2"});
  CHECK(facts.in_use() == "2v2 none");
  facts.apply(model::rolled_back{1, "v1"});
  CHECK(facts.in_use() == "1v1 none");
  CHECK(facts.definitions_read == 2);
}

TEST_CASE("deployment: a scorer that has left the node's cache is prepared again") {
  deployed_models facts;
  facts.add(1);
  facts.apply(model::promoted{1, "v1"});
  CHECK(facts.in_use() == "1v1 none");
  for (std::size_t i = 0; i < runtime::served_facts::cached_values_max; ++i)
    facts.cache(std::to_string(i), std::make_shared<int>());
  CHECK(facts.in_use() == "1v1 none");
  CHECK(facts.definitions_read == 2);
}

TEST_CASE("deployment: a dropped version has no definition") {
  deployed_models facts;
  facts.add(1);
  facts.add(2, 1);
  const auto get = [&](std::uint32_t number) {
    return facts.read_model.query<bv_models::bv_model_version_definition>(
        bv_models::get_bv_model_version{"checkout", number});
  };
  CHECK(get(1).error().code == "model_version_unknown");
  CHECK(get(2).value().definition.features.front() == "v2");
}

}  // namespace bv::models
