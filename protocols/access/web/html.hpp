#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "base/text/html.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::access {

html hidden(std::string_view name, std::string_view value);
/// A field with its label. `type`: email, password, text; `completes`: as the attribute autocomplete.
html input(std::string_view label, std::string_view name, std::string_view type, std::string_view completes,
           std::string_view value = {});
html form(std::string_view action, const html& fields, std::string_view button);
/// A form whose field `answer` is yes or no.
html yes_or_no(std::string_view action, const html& fields);
/// What has gone wrong, as a sentence; nothing if it is empty.
html complaint(std::string why);

/// A whole page, which is in no frame, runs no script but ours, and is kept by nobody.
http::response page(std::string_view title, const html& body, int status = 200);
/// 303
http::response redirect(std::string_view to);

/// Of a query, or a form.
using parameters = std::initializer_list<std::pair<std::string_view, std::string_view>>;
/// Those that are empty are left out.
std::string with_query(std::string url, parameters added);

}  // namespace bv::access
