package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// saslHandshakeAPI and saslAuthenticateAPI reject SASL requests that arrive after authentication or
// on a listener without SASL. During an authentication, serverConn.authenticate handles them instead.
// Kafka: KafkaApis.handleSaslHandshakeRequest, handleSaslAuthenticateRequest.
func saslHandshakeAPI() api {
	return localAPI(upToVersion(1), func(_ *call, q *kmsg.SASLHandshakeRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.SASLHandshakeResponse)
		out.ErrorCode = int16(errIllegalSaslState)
		return out
	})
}

func saslAuthenticateAPI() api {
	return localAPI(upToVersion(2), func(_ *call, q *kmsg.SASLAuthenticateRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		text := "SaslAuthenticate request received after successful authentication"
		out.ErrorCode = int16(errIllegalSaslState)
		out.ErrorMessage = &text
		out.SASLAuthBytes = []byte{}
		return out
	})
}
