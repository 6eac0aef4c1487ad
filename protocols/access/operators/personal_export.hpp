#pragma once

#include "protocols/access/operators/data_subject.hpp"

/// The JSON of `bv privacy export`. A personal text that is not the subject's is exported as empty.
namespace bv::access {

/// An entity that the subject owns, with its state and all its events.
result<json::object> export_owned_entity(const privacy_request& request, const data_subject& subject,
                                         const subject_entity& entity);

/// The subject's events in other entities: one element for each entity, without its state.
result<json::array> export_contributions(const privacy_request& request, const data_subject& subject);

}  // namespace bv::access
