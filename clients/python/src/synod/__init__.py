"""A client of the Synod ledger. `synod.verify` verifies its receipts."""

from ._async_client import AsyncLedger as AsyncLedger
from ._async_client import AsyncSynod as AsyncSynod
from ._retry import RetryPolicy as RetryPolicy
from ._signature import verify_webhook as verify_webhook
from ._sync_client import Ledger as Ledger
from ._sync_client import Synod as Synod
from .errors import *
from .models import *
from .refusals import *
