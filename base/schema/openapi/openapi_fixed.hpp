#pragma once

#include <string_view>

namespace bv::schema {

// What the document says of every node, whatever contracts it serves. JSON, but for the first, which is Markdown.

/// What holds for all routes.
std::string_view fixed_description();

/// Members of #/tags that are no aggregates.
std::string_view fixed_tags();
/// Members of #/components but `schemas`.
std::string_view fixed_components();
/// Members of #/components/schemas: Problem, Receipt, EventPage, …
std::string_view fixed_schemas();
/// Members of #/paths: the event log and the node's own resources.
std::string_view fixed_paths();
/// More of both: lists of entities, their past, trials and traces.
std::string_view inspection_schemas();
std::string_view inspection_paths();
/// More of both: runs of sagas, for their users. A query adds its operation to one of the paths.
std::string_view run_schemas();
std::string_view run_paths();

}  // namespace bv::schema
