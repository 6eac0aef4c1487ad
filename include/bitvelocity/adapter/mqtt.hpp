// MQTT topics and clients that an application serves.
//
// - `extensions`, `client_kind`
// - `topic_service`, `topic_request`
// - `matches`, `topic_levels`
#pragma once

#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/extensions.hpp"
#include "protocols/mqtt/topic_service.hpp"
