// The read model `bv_fraud`. risk/rules/assess.hpp has its two tables that payments are scored with.
#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <memory>

namespace bv::fraud {

inline constexpr char entry_table = 'a';    ///< <tenant>/<id>: an `entry`
inline constexpr char queue_table = 'q';    ///< <tenant>/<due time><id>: the `entry` of a waiting review
inline constexpr char flagged_table = 'f';  ///< <tenant>/<newest first><id>: the ID of a held or declined payment
inline constexpr char unrated_table = 'u';  ///< <tenant>/<subject>/<currency>: a currency that lacked an exchange rate

std::unique_ptr<runtime::projection> make_fraud_view();
std::unique_ptr<runtime::query_handler> make_list_assessments(common::view_handle view);
std::unique_ptr<runtime::query_handler> make_list_examples(common::view_handle view);
std::unique_ptr<runtime::query_handler> make_get_status(common::view_handle view);

}  // namespace bv::fraud
