#pragma once

#include <string>

#include "base/bytes.hpp"
#include "base/schema/contract.hpp"

namespace bv::schema {

struct file_answer {
  std::string media_type;
  bytes content;
};

/// The file that a query's answer is; only for those whose contract says so. Error: `malformed_message`.
result<file_answer> file_in(const query_contract& query, bytes_view answer);

}  // namespace bv::schema
