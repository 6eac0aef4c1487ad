// The versions of a model that are in use, as a decision sees them:
//
//     const auto deployed = models::find_deployment(ctx.known, ctx.self.tenant(), "checkout");
//     if (deployed.current) record(deployed.current.number, deployed.current.model->score({names, values}));
#pragma once

#include <bitvelocity/toolkit/rules.hpp>
#include <cstdint>
#include <memory>
#include <string_view>

#include "actors/shared/models/rules/scorer.hpp"

namespace bv {
struct domain_view;
}

namespace bv::models {

inline constexpr std::string_view deployment_view_name = "bv_models";

struct deployed_version {
  std::uint32_t number = 0;
  std::shared_ptr<const scorer> model;  ///< null if there is no such version
  explicit operator bool() const { return model != nullptr; }
};

/// Either version can be absent: a first version may run in shadow mode alone.
struct deployment {
  deployed_version current, shadow;
  bool model_exists = false;
};

/// Reads one small row. A definition is read and prepared only when the node's cache lacks it. Like every read model,
/// the result can lag behind a promotion, so record the version's number with its score.
deployment find_deployment(const runtime::facts& known, std::string_view tenant, std::string_view model_name);

domain_view deployment_view();

}  // namespace bv::models
