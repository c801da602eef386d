package broker

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
	"kstate/model/znode"
)

// describeConfigs responds with the configs of this broker or of topics.
//
// Kafka: ConfigHelper.describeConfigs.
func (b *Broker) describeConfigs(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	for _, resource := range req.Resources {
		resp.Resources = append(resp.Resources, b.describeResource(resource))
	}
	return resp
}

func (b *Broker) describeResource(resource kmsg.DescribeConfigsRequestResource) kmsg.DescribeConfigsResponseResource {
	result := kmsg.NewDescribeConfigsResponseResource()
	result.ResourceType = resource.ResourceType
	result.ResourceName = resource.ResourceName

	var names []string
	topic := noTopic
	switch resource.ResourceType {
	case kmsg.ConfigResourceTypeBroker:
		if resource.ResourceName != strconv.Itoa(int(b.id)) {
			result.ErrorCode = codeInvalidRequest
			result.ErrorMessage = new(fmt.Sprintf("wrong broker id: expected %d", b.id))
			return result
		}
		names = slices.Concat(
			slices.Collect(maps.Keys(kafkaDefaults)),
			slices.Collect(maps.Keys(b.properties())),
			b.dynamicConfigNames(znode.BrokerConfigPath(b.id)),
			b.dynamicConfigNames(znode.BrokerDefaultConfigPath()))
	case kmsg.ConfigResourceTypeTopic:
		topic = resource.ResourceName
		if !b.process.replicas.cache.hasTopic(topic) {
			result.ErrorCode = codeUnknownTopicOrPartition
			return result
		}
		names = append(b.dynamicConfigNames(znode.TopicConfigPath(topic)), minISRSetting, model.UncleanSetting)
	default:
		result.ErrorCode = codeInvalidRequest
		return result
	}

	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if len(resource.ConfigNames) == 0 || slices.Contains(resource.ConfigNames, name) {
			result.Configs = append(result.Configs, describeConfig(name, b.effectiveConfig(name, topic)))
		}
	}
	return result
}

// describeConfig returns the response's entry for one config. It omits the value of a secret.
func describeConfig(name string, config configValue) kmsg.DescribeConfigsResponseResourceConfig {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name = name
	c.Source = config.source
	c.IsDefault = config.source == kmsg.ConfigSourceDefaultConfig
	c.IsSensitive = znode.IsSecretBrokerSetting(name)
	if !c.IsSensitive {
		c.Value = &config.value
	}
	return c
}

// dynamicConfigNames returns the names of the configs in the znode at path.
func (b *Broker) dynamicConfigNames(path string) []string {
	config, _ := znode.DecodeConfig(path, b.cluster.cfg.Znode(path))
	return slices.Collect(maps.Keys(config))
}
