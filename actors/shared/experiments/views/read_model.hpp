#pragma once

#include <bitvelocity/view.hpp>

namespace bv::experiments {

/// The key of a row that exists only while an experiment is running.
inline constexpr std::string_view running_key = "running";

/// Counts the participants and conversions of every run.
domain_view read_model();

}  // namespace bv::experiments
