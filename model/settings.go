package model

import "strings"

// UncleanSetting is the name of the config that allows an out-of-sync replica to be elected leader.
const UncleanSetting = "unclean.leader.election.enable"

// DecompressionLimitSetting is a topic config and a broker config that Kafka 3.9.3 added.
const DecompressionLimitSetting = "max.decompressed.message.bytes"

// IsOn reports whether a boolean config value is "true", ignoring case and surrounding spaces. Any
// other value counts as false.
func IsOn(value string) bool { return strings.EqualFold(strings.TrimSpace(value), "true") }
