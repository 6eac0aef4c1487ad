// JSON and XML from other systems. It needs Boost.JSON.
//
// - `parse_object`, `text_in`, `number_in`, `object_in`
// - `parse_xml`, `escape_xml`
#pragma once

#include "protocols/access/crypto/json_members.hpp"
#include "protocols/xml/xml.hpp"
