"""The clock that limits a delivery run in the tests' own process."""

import time


class RunClock:
    """A stand-in for the module `time` that counts only pauses, so a run sends as many emails on a slow machine."""

    def __init__(self) -> None:
        self.seconds = 0.0

    def monotonic(self) -> float:
        return self.seconds

    def sleep(self, seconds: float) -> None:
        # The pause is real, because MAIL_RATE follows the database's clock.
        time.sleep(seconds)
        self.seconds += seconds
