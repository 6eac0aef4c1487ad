#pragma once

#include "protocols/access/operators/data_subject.hpp"

/// The JSON of `bv privacy export`. In a contribution, another user's personal text is exported as empty.
namespace bv::access {

struct exported_entities {
  json::array owned;              ///< each with its state and all its events
  json::array contributions;      ///< other entities, each with the subject's events only
  std::size_t omitted_texts = 0;  ///< internal texts, such as pictures, that exceeded the size limit
};

result<exported_entities> export_entities(const privacy_request& request, const data_subject& subject);

}  // namespace bv::access
