import asyncio
import threading
import unittest
from unittest.mock import Mock, patch

from mq_client import AuthenticationError, MqError, UnavailableError
from mq_client._credentials import Credentials
from mq_client._errors import unavailable
from mq_client._retry import Reconnects


class TokensTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.logged: list[str] = []
        self.addCleanup(patch.stopall)
        patch("mq_client._retry.log.warning", lambda text, *values: self.logged.append(text % values)).start()

    async def failure_of(self, credentials: Credentials, timeout: float = 60) -> MqError:
        with self.assertRaises(UnavailableError) as raised:
            await credentials.metadata(timeout)
        return raised.exception

    async def test_failures_are_logged_once_and_so_is_the_recovery(self) -> None:
        function = Mock(side_effect=["a", OSError("refused"), OSError("refused"), "b", "c"])
        credentials = Credentials(["localhost:1"], {"token": function})
        await credentials.metadata(60)
        for _ in range(2):
            await Reconnects("The worker").pause_or_raise(await self.failure_of(credentials))
        for _ in range(2):
            await credentials.metadata(60)
        self.assertEqual(
            self.logged, ["The client cannot obtain a token: OSError: refused", "The client obtains tokens again"]
        )

    async def test_unusable_result_is_logged_without_its_text(self) -> None:
        for result, cause in ((None, "nothing"), ("", "nothing"), ("secret\n", "newline"), (b"secret\xff", "decode")):
            error = await self.failure_of(Credentials(["localhost:1"], {"token": Mock(return_value=result)}))
            self.assertIn(cause, self.logged[-1])
            self.assertNotIn("secret", self.logged[-1] + str(error))

    async def test_function_that_hangs_is_logged_before_the_call_times_out(self) -> None:
        release = threading.Event()
        patch("mq_client._tokens._SLOW_SECONDS", 0).start()
        credentials = Credentials(["localhost:1"], {"token": lambda: str(release.wait())})
        waiting = asyncio.create_task(credentials.metadata(60))
        try:
            self.assertIn("did not return in time", str(await self.failure_of(credentials, 0.01)))
        finally:
            release.set()
        await waiting
        self.assertRegex("|".join(self.logged), r"^[^|]*has not returned[^|]*\|The client obtains tokens again$")

    async def test_renewal_is_silent_and_hides_no_later_warning(self) -> None:
        expired = AuthenticationError("UNAUTHENTICATED", "expired")
        reconnects = Reconnects("The worker")
        reconnects.signed_in = True
        await reconnects.pause_or_raise(expired)
        await reconnects.pause_or_raise(unavailable("down"))
        self.assertEqual(self.logged, ["The worker is reconnecting after UNAVAILABLE: down"])
        with self.assertRaises(AuthenticationError):
            await reconnects.pause_or_raise(expired)
