#pragma once

#include <functional>
#include <map>
#include <string>

#include "base/result.hpp"

namespace bv::graphql {

using persisted_documents = std::map<std::string, std::string, std::less<>>;

/// A file as Relay's compiler and GraphQL Code Generator write it: one JSON object, with each document under its id.
/// Errors, with the file as context: those of read_text_file(); `persisted_invalid`.
result<persisted_documents> read_persisted(const std::string& file);

}  // namespace bv::graphql
