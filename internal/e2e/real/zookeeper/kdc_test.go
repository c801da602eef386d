//go:build real

package zookeeper_test

import (
	"kstate/internal/testkit/realkafka"
)

// These functions run MIT Kerberos's tools against a test's KDC.

func changePassword(kdc *realkafka.KDC, principal, password string) {
	kdc.Run("kadmin.local", "change_password", "-pw", password, principal)
}

// addCurrentKey adds a principal's key to a keytab, without generating a new one.
func addCurrentKey(kdc *realkafka.KDC, principal, keytab string) {
	kdc.Run("kadmin.local", "ktadd", "-norandkey", "-k", keytab, principal)
}

// getOneSecondTicket logs in with a keytab, and stores a ticket that expires after a second in a cache.
func getOneSecondTicket(kdc *realkafka.KDC, principal, keytab, cache string) {
	kdc.Run("kinit", "-c", cache, "-l", "1s", "-k", "-t", keytab, principal)
}

// getRenewableTicket logs in with a keytab, and stores a ticket that can be renewed for an hour in a cache.
func getRenewableTicket(kdc *realkafka.KDC, principal, keytab, cache string) {
	kdc.Run("kinit", "-c", cache, "-r", "1h", "-k", "-t", keytab, principal)
}
