// Package notify tests webhooks and mail with real members. Others' programs receive them: the Standard Webhooks library,
// and aiosmtpd. The tests that need aiosmtpd skip without it, or fail if PRINTQ_SMTP=required.
package notify
